import { type AnswerOf, OPERATIONS, type OperationName } from '@gomq/api'
import type { JSX } from 'preact'
import { useRef, useState } from 'preact/hooks'
import { ask, call, onceHeader } from '../broker.js'
import { countChange } from '../change-count.js'
import { showNotice } from '../notice.js'
import { RequestError } from '../request-error.js'
import { forgetPassword, ownPasswordHeader } from '../session.js'
import { type Login, signInAfter } from '../users/next-login.js'
import { type Confirmation, confirmationOf, type Proposal, sentencesOf } from './confirmation.js'
import { useForm } from './form.js'
import { Failure } from './loaded.js'
import { PasswordPrompt } from './password-prompt.js'
import { useAction } from './use-action.js'

/** The properties of a {@link Change}. */
interface ChangeProps<Name extends OperationName> extends Proposal<Name> {
  readonly label: string
  /** Runs before the confirmation and before the change. @throws RequestError  the change must not be made */
  readonly check?: () => unknown
  /** The text that is shown after the change. Its effect follows. */
  readonly done: (answer: AnswerOf<Name>) => string
  readonly isMain?: boolean
  /** The main button of a form: Enter in a field presses it, and a second Enter confirms. */
  readonly isSubmit?: boolean
  /** For a form that has no edit, or has invalid text. */
  readonly isDisabled?: boolean
  /** What the button changes. Lets screen readers distinguish buttons with the same label. */
  readonly about?: string | number
  /** For a change that may take longer than other requests. */
  readonly timeoutMs?: number
  /**
   * What the user has chosen, as a JSON value. An open confirmation closes when it changes. By default it is the input,
   * or for the main button of a form its edits. Give it if polling changes parts of the input.
   */
  readonly subject?: unknown
  /** For a change that ends the session: the page signs in again with this login. */
  readonly nextLogin?: Login
  readonly onDone?: (answer: AnswerOf<Name>) => void
}

/** An open dialog. Without a confirmation it asks for the user's password. */
interface Dialog<Name extends OperationName> {
  readonly confirmation?: Confirmation<Name>
  /** The properties at the moment of the confirmation. Polling does not change them. */
  readonly change: ChangeProps<Name>
  /** One key for each confirmation, so that a second Yes after a lost answer does not repeat the change. */
  readonly once: Record<string, string>
  /** Another subject closes the dialog. */
  readonly subject: string
}

/**
 * A button that changes something. The first press shows a confirmation, and the second one makes the change that the
 * confirmation has described. A dry run is repeated before the change, and asks again if it affects more by then. If
 * the session's token does not suffice for the operation, the button first asks for the password. After the change,
 * the page reads all its answers again.
 */
export function Change<Name extends OperationName>(props: ChangeProps<Name>): JSX.Element {
  const { label, operation, isMain = false, isSubmit = false, isDisabled = false, about, timeoutMs, onDone } = props
  const { edits, isComplete } = useForm()
  const { isBusy, error, run } = useAction()
  const [last, setDialog] = useState<Dialog<Name> | null>()
  const subject = JSON.stringify([operation, edits, props.subject ?? (isSubmit || props.input)])
  const dialog = last?.subject === subject ? last : undefined
  // The dialog must not come back with its subject.
  if (last && dialog === undefined) setDialog(undefined)
  const open = useRef(dialog)
  open.current = dialog
  const close = () => setDialog(null)
  const needsPassword = ['login', 'users'].includes(OPERATIONS[operation].permission)

  /** Runs a step with the headers that the operation needs, or asks for the password. */
  const authorized = (step: (headers: Record<string, string>) => Promise<void>) => {
    const askPassword = () => setDialog({ change: props, once: {}, subject })
    const headers = needsPassword ? ownPasswordHeader() : {}
    if (headers === undefined) return askPassword()
    const handleFailure = (failure: RequestError) => {
      if ('authorization' in headers && failure.status === 401) {
        forgetPassword()
        askPassword()
        throw new RequestError('The password is wrong.')
      }
      // The password was right, so its prompt has done its work.
      if (dialog !== undefined && dialog.confirmation === undefined) close()
      throw failure
    }
    void run(() => step(headers).catch(handleFailure), close)
  }
  const begin = () =>
    authorized(async (headers) => {
      await props.check?.()
      setDialog({
        confirmation: await confirmationOf(props, { headers, timeoutMs }),
        change: props,
        once: onceHeader(),
        subject,
      })
    })
  const confirm = () =>
    authorized(async (headers) => {
      const { change, once } = dialog!
      const { input, amount } = dialog!.confirmation!
      await change.check?.()
      if (amount !== undefined) {
        const again = await confirmationOf({ ...change, input }, { headers, timeoutMs })
        // The user may have said No during a long count.
        if (open.current !== dialog) return
        // The second confirmation names no fixed amount, or a change to a busy topic could never be confirmed.
        const text = `The number has grown, and later arrivals will be included too. ${again.text}`
        if (again.amount! > amount) return setDialog({ ...dialog!, confirmation: { text, input } })
      }
      let note = ''
      const onWarning = (text: string) => (note = ` Note: ${text}.`)
      const make = () => ask(call(change.operation, input), { headers: { ...once, ...headers }, timeoutMs, onWarning })
      const answer = await (change.nextLogin ? signInAfter(make, change.nextLogin) : make())
      close()
      countChange()
      showNotice(change.done(answer) + sentencesOf(answer) + note)
      onDone?.(answer)
    })
  const handleKey = (event: KeyboardEvent) => {
    if (event.key !== 'Escape' || dialog === undefined) return
    event.stopPropagation()
    close()
  }
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: the keys come from the buttons inside
    <div class="change" onKeyDown={handleKey}>
      {dialog === undefined ? (
        <button
          type={isSubmit ? 'submit' : 'button'}
          class={isMain || isSubmit ? 'main' : undefined}
          ref={last === null ? focusIfLost : null}
          disabled={isDisabled}
          aria-disabled={isBusy}
          aria-label={about === undefined ? undefined : `${label}: ${about}`}
          onClick={() => (!isSubmit || isComplete()) && begin()}
        >
          {label}
        </button>
      ) : dialog.confirmation === undefined ? (
        <PasswordPrompt isBusy={isBusy} onGiven={begin} onCancel={close} />
      ) : (
        <span role="alert" key={dialog.confirmation.text}>
          {dialog.confirmation.text}{' '}
          <span class="answers">
            <button
              type="button"
              class="main"
              ref={isSubmit ? takeFocus : focusIfLost}
              aria-disabled={isBusy}
              onClick={confirm}
            >
              Yes
            </button>{' '}
            <button type="button" onClick={close}>
              No
            </button>
          </span>
        </span>
      )}
      <Failure error={error} />
    </div>
  )
}

/** The focus is lost when a button and its confirmation replace each other. */
function focusIfLost(button: HTMLElement | null): void {
  if (document.activeElement === document.body) button?.focus()
}

function takeFocus(button: HTMLElement | null): void {
  button?.focus()
}
