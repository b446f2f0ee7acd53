import { parentPort, workerData } from 'node:worker_threads'
import { DeliveredRecords, GomqError, isRelease, OUTCOMES, packValue, unpackValue } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import type { PackedResult } from '../../session/groups/settlements.js'
import type { GroupMessage } from '../groups/group-message.js'
import type { GroupMessageOwner, HeldState } from '../groups/group-message-owner.js'
import { diesOfRefusal } from '../groups/refused-saves.js'
import { handlerThread } from '../jobs/tracked-job.js'
import * as internal from '../member-keys.js'
import { messageClassOf, QueueJob } from '../queues/queue-job.js'
import type { MessageOwner } from '../subscribing/message.js'
import { silent } from '../subscribing/silent.js'
import { TypedGroupMessage } from '../typed/typed-message.js'
import { SharedProgress } from './shared-progress.js'
import {
  errorFrom,
  type FromThread,
  type MessageMethod,
  plainError,
  type ThreadData,
  type ToThread,
} from './thread-messages.js'
import { inTrace } from './thread-trace.js'

// `HandlerThread` starts this file in a thread. It loads the handler's file and works on one message at a time.

/** The message that the handler is working on. */
interface Work {
  readonly id: number
  readonly held: HeldState
  readonly message: GroupMessage
}

type Order = Extract<ToThread, { kind: 'work' }>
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

/** A small value is a view of a large buffer, which would be copied to the other thread as a whole. */
function withOwnBuffer(result: PackedResult | undefined): PackedResult | undefined {
  return result && { ...result, value: result.value?.slice() ?? null }
}

/** The value as it will be stored. A copy for another thread would lose its `toJSON`. */
function plainValue(value: unknown): unknown {
  return typeof value === 'object' ? unpackValue(packValue(value).slice()) : value
}

function workOn({ id, attempt, traits, parsesJson, resultBytesMax, batch }: Order): Work {
  const held: HeldState = {
    dispatch: { attempt },
    isSettled: false,
    lostBy: undefined,
    cancelledBy: undefined,
    onLost: undefined,
  }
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
  const groupOwner: GroupMessageOwner<HeldState> = {
    acknowledge: (place) => void groupOwner.settle(place, OUTCOMES.done),
    settle: (place, outcome, result) => {
      place.isSettled = true
      const error =
        message[internal.attempt].failure === undefined ? undefined : plainError(message[internal.attempt].failure)
      if (outcome.kind === 'done') return silent(call(id, 'ackWith', withOwnBuffer(result)))
      if (outcome.kind === 'retry') return silent(call(id, 'nack', { delayMs: outcome.delayMs, error }))
      if (outcome.kind === 'dead') return silent(call(id, 'fail', { error }))
      return silent(isRelease(outcome) ? call(id, 'release') : call(id, 'postpone', outcome))
    },
    // The worker keeps the message while the handler runs.
    extend: () => undefined,
    traits: () => traits,
    resultBytesMax: () => resultBytesMax,
    progress: (_place, value) => {
      if (current?.id === id && sharedProgress.write(id, value)) send({ kind: 'progress' })
    },
    log: (_place, line) => send({ kind: 'log', id, line }),
    charge: (_place, cost) => send({ kind: 'charge', id, cost }),
    save: (_place, _jobId, update) =>
      update.checkpoint ? call(id, 'sendCheckpoint', update.checkpoint) : call(id, 'saveWith', update),
    passChunk: (chunk) => call(id, 'write', withOwnBuffer(chunk)),
    passSuspension: async (terms, children) => {
      await call(id, 'suspend', [terms, children.map((child) => ({ ...child, value: plainValue(child.value) }))])
      held.isSettled = true
    },
    children: (_jobId, from) => call(id, 'childrenFrom', from),
    transacted: () => {
      const why = 'a message in a thread belongs to the connection of the program: it cannot be in a transaction here'
      throw new GomqError('INVALID_ARGUMENT', `${why}; call the message's own ack or suspend`)
    },
  }
  const records = DeliveredRecords.ofBatch(batch, crc32)
  const message: GroupMessage = new (messageClassOf(records.topic))(records, 0, owner, groupOwner, held)
  return { id, held, message }
}

/** The default export of the file, even if TypeScript compiled it to CommonJS. */
async function load(): Promise<Handler> {
  const { default: exported } = (await import(file)) as { default?: { default?: unknown } }
  const handler = typeof exported === 'function' ? exported : exported?.default
  if (typeof handler !== 'function') throw new Error('its default export is not a function')
  return handler as Handler
}

async function run(handler: Handler, work: Work, { traceHeaders, checked, running }: Order): Promise<void> {
  const { id, message } = work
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
    const result = await inTrace(traceHeaders, () => handler(given))
    await message[internal.attempt].unheededCall
    const packed = withOwnBuffer(message[internal.attempt].packResult(result))
    try {
      send({ kind: 'returned', id, result, packed })
    } catch {
      // The result cannot be copied to another thread, for example because it has a method. The encoded one
      // decides the outcome.
      send({ kind: 'returned', id, result: undefined, packed })
    }
  } catch (error) {
    send({ kind: 'threw', id, error: plainError(error), isRefusedSave: diesOfRefusal(message, error) })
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
      } else if (current?.id === message.id) {
        const reason = errorFrom(message.reason)
        if (message.isLost) current.held.lostBy = reason as GomqError
        current.message[internal.attempt].abort(reason)
      }
    })
    send({ kind: 'ready' })
  },
  (error) => send({ kind: 'unusable', error: plainError(error) }),
)
