import type { EntryOf, InputOf, ListName, Page } from '@gomq/api'
import type { ComponentChildren, JSX } from 'preact'
import { useEffect } from 'preact/hooks'
import { type Call, call } from '../broker.js'
import { usePlace } from '../place.js'
import { usePolled } from '../poll.js'
import { Loaded } from './loaded.js'

/** One page of one of the broker's lists, with buttons for the first and the next page. */
export function Paged<Name extends ListName>(props: {
  readonly list: Name
  readonly input: NoInfer<InputOf<Name>>
  /** Leaves out other entries. */
  readonly only?: (entry: EntryOf<Name>) => boolean
  readonly children: (entries: readonly EntryOf<Name>[]) => ComponentChildren
}): JSX.Element {
  const { list, input, only = () => true, children } = props
  const [{ after, hasTurned }, setPlace] = usePlace<{ after?: string | undefined; hasTurned?: boolean }>(
    call(list, input).url,
    {},
  )
  const page = usePolled(call(list, { ...input, after }) as Call<Page<EntryOf<Name>>>)
  const entries = page.answer?.items.filter(only) ?? []
  // A page with a filter may be empty although more follow.
  const skipTo = entries.length === 0 ? page.answer?.next : undefined
  useEffect(() => {
    if (skipTo !== undefined) setPlace({ after: skipTo, hasTurned: hasTurned === true })
  }, [skipTo])
  const turn = (to: string | undefined) => setPlace({ after: to, hasTurned: to !== undefined })
  // An empty last page would say that the whole list is empty.
  const isPastEnd = hasTurned && page.answer !== undefined && entries.length === 0 && skipTo === undefined
  useEffect(() => {
    if (isPastEnd) turn(undefined)
  }, [isPastEnd])
  return (
    <Loaded from={skipTo === undefined && !isPastEnd ? page : { ...page, answer: undefined }}>
      {({ next }) => (
        <>
          {children(entries)}
          {(after !== undefined || next !== undefined) && (
            <p class="buttons">
              {after !== undefined && (
                <button type="button" onClick={() => turn(undefined)}>
                  First page
                </button>
              )}
              {next !== undefined && (
                <button type="button" onClick={() => turn(next)}>
                  Next page
                </button>
              )}
            </p>
          )}
        </>
      )}
    </Loaded>
  )
}
