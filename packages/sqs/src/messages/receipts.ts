import type { ReceiptAnswer, SettleItem } from '@gomq/api'
import { GomqError } from '@gomq/protocol'
import type { Action } from '../action.js'
import { VISIBILITY_SEC_MAX } from '../limits.js'
import type { QueuePort } from '../queue-port.js'
import { type Queue, queueOf } from '../queues/queue.js'
import { invalidValue, missing, SqsError, shortened, sqsErrorOf } from '../sqs-error.js'
import type { Input } from '../wire/input.js'
import { Batch } from './batch.js'

interface Receipt {
  readonly handle: string
  readonly receipt: string
}

interface VisibilityChange extends Receipt {
  readonly visibilitySec: number
}

/** The actions on messages that were received. */
export const RECEIPT_ACTIONS: Readonly<Record<string, Action>> = {
  async DeleteMessage(call) {
    const queue = queueOf(call)
    const [error] = await deleteAll(call.port, queue, [receiptIn(queue, call.input)])
    if (error !== undefined) throw error
  },

  DeleteMessageBatch(call) {
    const queue = queueOf(call)
    return new Batch(call.input).run(
      (entry) => receiptIn(queue, entry),
      (receipts) => deleteAll(call.port, queue, receipts),
    )
  },

  async ChangeMessageVisibility(call) {
    const error = await changeVisibility(call.port, changeIn(queueOf(call), call.input))
    if (error !== undefined) throw error
  },

  ChangeMessageVisibilityBatch(call) {
    const queue = queueOf(call)
    return new Batch(call.input).run(
      (entry) => changeIn(queue, entry),
      (changes) => Promise.all(changes.map((change) => changeVisibility(call.port, change))),
    )
  },
}

/** The receipt handle for a receipt of GoMQ. It is valid only with the URL of its queue. */
export function handleOf({ name }: Queue, receipt: string): string {
  return Buffer.from(`${name} ${receipt}`).toString('base64url')
}

/** Makes a message visible at once. Even the shortest lease would end too late for a client's next receive. */
export function releaseOf(receipt: string): SettleItem {
  return { receipt, outcome: 'retry', delayMs: 0, reason: 'an SQS client has set the visibility timeout to 0' }
}

function receiptIn({ name }: Queue, input: Input): Receipt {
  const handle = input.required('ReceiptHandle')
  const text = Buffer.from(handle, 'base64url').toString()
  if (!text.startsWith(`${name} `)) throw invalidHandle(handle)
  return { handle, receipt: text.slice(name.length + 1) }
}

function changeIn(queue: Queue, input: Input): VisibilityChange {
  const visibilitySec = input.integer('VisibilityTimeout', 0, VISIBILITY_SEC_MAX)
  if (visibilitySec === undefined) throw missing('VisibilityTimeout')
  return { ...receiptIn(queue, input), visibilitySec }
}

async function deleteAll(port: QueuePort, { name, isFifo }: Queue, receipts: readonly Receipt[]) {
  const items = receipts.map(({ receipt }): SettleItem => ({ receipt, outcome: 'done', late: true }))
  const answers = await port.call('settleMessages', { items })
  const errors = answers.items.map(async (answer, i) => {
    const { receipt, handle } = receipts[i]!
    const hasEnded =
      answer.code === 'MESSAGE_REASSIGNED'
        ? await port.finishLate(name, receipt, !isFifo)
        : answer.code === 'JOB_CANCELLED'
    return hasEnded ? undefined : errorOf(answer, handle, 'The receipt handle has expired')
  })
  return Promise.all(errors)
}

async function changeVisibility(port: QueuePort, { handle, receipt, visibilitySec }: VisibilityChange) {
  const { items } = await (visibilitySec === 0
    ? port.call('settleMessages', { items: [releaseOf(receipt)] })
    : port.call('extendLeases', { receipts: [{ receipt }], leaseMs: 1000 * visibilitySec }))
  return errorOf(items[0]!, handle, 'Message does not exist or is not available for visibility timeout change')
}

/** @param ifLost  the reason for a receipt that no longer holds its message */
function errorOf({ code, detail = '' }: ReceiptAnswer, handle: string, ifLost: string): SqsError | undefined {
  if (code === undefined) return undefined
  if (code === 'MESSAGE_REASSIGNED' || code === 'JOB_CANCELLED') return invalidValue('ReceiptHandle', handle, ifLost)
  return code === 'INVALID_ARGUMENT' ? invalidHandle(handle) : sqsErrorOf(new GomqError(code, detail))
}

function invalidHandle(handle: string): SqsError {
  return new SqsError(
    'ReceiptHandleIsInvalid',
    `The input receipt handle "${shortened(handle)}" is not a valid receipt handle.`,
  )
}
