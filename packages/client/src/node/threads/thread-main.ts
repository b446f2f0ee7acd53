import { parentPort, workerData } from 'node:worker_threads'
import { DeliveredRecords } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import type { GroupMessage } from '../groups/group-message.js'
import { diesOfRefusal } from '../groups/refused-saves.js'
import { packedResultOf } from '../jobs/job-results.js'
import { handlerThread } from '../jobs/tracked-job.js'
import * as internal from '../member-keys.js'
import { messageClassOf, QueueJob } from '../queues/queue-job.js'
import { afterSteps } from '../steps/after-steps.js'
import type { MessageOwner } from '../subscribing/message.js'
import { restoreBuffers } from '../typed/arriving-value.js'
import { TypedGroupMessage } from '../typed/typed-message.js'
import { SharedProgress } from './shared-progress.js'
import { ThreadAttempt } from './thread-attempt.js'
import {
  errorFrom,
  type FromThread,
  type MessageMethod,
  plainError,
  type ThreadData,
  type ToThread,
  type WorkOrder,
  withOwnBuffer,
} from './thread-messages.js'
import { inTrace } from './thread-trace.js'

// `HandlerThread` starts this file in a thread. It loads the handler's file and works on one message at a time.

/** The message that the handler is working on. */
interface Work {
  readonly id: number
  readonly attempt: ThreadAttempt
  readonly message: GroupMessage
}

type Handler = (message: GroupMessage | TypedGroupMessage<unknown>) => unknown

const port = parentPort!
const { file, startedId, progress } = workerData as ThreadData
const sharedProgress = new SharedProgress(progress)
const calls = new Map<number, { resolve(result: unknown): void; reject(error: unknown): void }>()
let lastCall = 0
let current: Work | undefined

const send = (message: FromThread): void => port.postMessage(message)

/** Calls a method of the message in the program's main thread, which has the connection. */
function call<Result = void>(id: number, method: MessageMethod, argument?: unknown): Promise<Result> {
  return new Promise((resolve, reject) => {
    calls.set(++lastCall, { resolve: resolve as (result: unknown) => void, reject })
    send({ kind: 'call', id, call: lastCall, method, argument })
  })
}

function workOn(order: WorkOrder): Work {
  const { id, parsesJson, batch } = order
  const owner: MessageOwner = {
    qos: 1,
    parsesJson,
    isRetained: () => false,
    publish: (_topic, value, { headers, timeoutMs }) =>
      // The topic is not passed on, because the message object in the main thread knows it.
      call(id, 'reply', { value, options: { headers, timeoutMs } }),
    ack: () => undefined,
    transacted: () => undefined,
    settled: () => Promise.resolve(),
  }
  const main = {
    call: <Result>(method: MessageMethod, argument?: unknown) => call<Result>(id, method, argument),
    progress: (value: Uint8Array) => {
      if (current?.id === id && sharedProgress.write(id, value)) send({ kind: 'progress' })
    },
    log: (line: string) => send({ kind: 'log', id, line }),
    charge: (cost: number) => send({ kind: 'charge', id, cost }),
  }
  const records = DeliveredRecords.ofBatch(batch, crc32)
  const message = new (messageClassOf(records.topic))(records, 0, owner, (own) => new ThreadAttempt(own, order, main))
  return { id, attempt: message[internal.calls] as ThreadAttempt, message }
}

/** The default export of the file, even if TypeScript compiled it to CommonJS. */
async function load(): Promise<Handler> {
  const { default: exported } = (await import(file)) as { default?: { default?: unknown } }
  const handler = typeof exported === 'function' ? exported : exported?.default
  if (typeof handler !== 'function') throw new Error('its default export is not a function')
  return handler as Handler
}

async function run(handler: Handler, work: Work, { traceHeaders, checked, running }: WorkOrder): Promise<void> {
  restoreBuffers(checked)
  const { id, attempt, message } = work
  const given =
    checked === undefined
      ? message
      : message instanceof QueueJob
        ? message[internal.withValue](checked.value)
        : new TypedGroupMessage(message, checked.value)
  current = work
  handlerThread.running = running && { ...running, handlePromoted: () => send({ kind: 'promoted', id }) }
  Atomics.store(startedId, 0, id)
  try {
    const result = await afterSteps(
      [message],
      inTrace(traceHeaders, () => handler(given)),
    )
    await attempt.unheededCall
    const packed = withOwnBuffer(packedResultOf(message, result, attempt.resultBytesMax))
    try {
      send({ kind: 'returned', id, result, packed })
    } catch {
      // The result cannot be copied to another thread, for example because it has a method. The encoded one
      // decides the outcome.
      send({ kind: 'returned', id, result: undefined, packed })
    }
  } catch (error) {
    send({ kind: 'threw', id, error: plainError(error), isRefusedSave: diesOfRefusal(attempt, error) })
  }
}

load().then(
  (handler) => {
    port.on('message', (message: ToThread) => {
      if (message.kind === 'work') void run(handler, workOn(message), message)
      else if (message.kind === 'answer') {
        const waiting = calls.get(message.call)!
        calls.delete(message.call)
        if (message.error === undefined) waiting.resolve(message.result)
        else waiting.reject(errorFrom(message.error))
      } else if (current?.id === message.id) current.attempt.abort(errorFrom(message.reason))
    })
    send({ kind: 'ready' })
  },
  (error) => send({ kind: 'unusable', error: plainError(error) }),
)
