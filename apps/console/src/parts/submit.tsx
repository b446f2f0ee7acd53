import type { JSX } from 'preact'
import { useMemo, useRef, useState } from 'preact/hooks'
import { onceHeader } from '../broker.js'
import { useForm } from './form.js'
import { Failure } from './loaded.js'
import { useAction } from './use-action.js'

/** A press within this time after a success, without an edit, belongs to the same intention. */
const REPEAT_MS = 700

/** The submit button of a form that needs no confirmation, because it destroys nothing. */
export function Submit(props: {
  readonly label: string
  /** @param once  the same header until an edit or a success, so that a press after a lost answer repeats nothing */
  readonly send: (once: Record<string, string>) => Promise<void>
}): JSX.Element {
  const { edits, isComplete } = useForm()
  const { isBusy, error, run } = useAction()
  const [successes, setSuccesses] = useState(0)
  const once = useMemo(onceHeader, [edits, successes])
  const last = useRef({ edits: -1, atMs: 0 })
  const press = ({ detail }: MouseEvent) => {
    const isRepeat = detail > 1 || (last.current.edits === edits && performance.now() - last.current.atMs < REPEAT_MS)
    if (isRepeat || !isComplete()) return
    void run(async () => {
      await props.send(once)
      last.current = { edits, atMs: performance.now() }
      setSuccesses((before) => before + 1)
    })
  }
  return (
    <div class="change">
      <button type="submit" class="main" aria-disabled={isBusy} onClick={press}>
        {props.label}
      </button>
      <Failure error={error} />
    </div>
  )
}
