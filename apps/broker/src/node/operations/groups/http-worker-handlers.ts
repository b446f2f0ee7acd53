import { hash } from 'node:crypto'
import { type InvalidItem, type ReceiptAnswers, refuse, type SettleItem, type TakenItem } from '@gomq/api'
import type { Commands } from '@gomq/engine'
import { checkWorksIn, type ReceiptErrors, type Settlement, type Taken } from '@gomq/engine'
import {
  DeliveredRecords,
  GomqError,
  isOfQueue,
  JOB_HEADER,
  JOB_PROGRESS_BYTES_MAX,
  jobTraitsOf,
  packResult,
  packValue,
  processName,
  queueTopics,
  TAKE_BYTES_MAX,
  tenantOf,
} from '@gomq/protocol'
import { showsBytes } from '@gomq/protocol/node'
import type { Broker } from '../../../broker.js'
import { HTTP } from '../../../measuring/client-measures.js'
import { commandAnswer } from '../command-answer.js'
import type { Caller, Handlers } from '../handler.js'
import { groupNamedBy } from '../jobs/job-address.js'
import { checkpointJson } from '../jobs/job-json.js'
import { waitOf } from '../jobs/suspension-request.js'
import { messageJson } from '../messages/message-json.js'
import { storedRecords } from '../messages/stored-records.js'

type Worker = Parameters<Commands['taking']['settle']>[0]

const RESULT_WARNING =
  'a job is done, but its result cannot be stored, and the job says why; send a smaller result, or none'

/** The operations of workers in other languages. The engine checks their permissions to each group. */
export function httpWorkerHandlers(
  broker: Broker,
  messageBytesMax: number,
): Pick<Handlers, 'takeMessages' | 'extendLeases' | 'settleMessages' | 'suspendJob' | 'takeDeaths'> {
  return {
    takeMessages: async ({ name: group, queue, kinds, max, prefetch, waitMs, leaseMs, graceMs, host, pid }, caller) => {
      const name = groupNamedBy({ queue, group }, 'name')
      if (kinds !== undefined && !isOfQueue(name))
        throw new GomqError('INVALID_ARGUMENT', 'only the jobs of a queue have kinds; give queue, or leave out kinds')
      if (isOfQueue(name) && broker.listing.settingsOf(name) === undefined) {
        caller.requester.reads(name)
        checkWorksIn(caller.requester, { name, settings: queueTopics(name) })
        await broker.command(({ groups }, nowMs) => groups.makeQueue(name, {}, nowMs, 'its first worker'))
      }
      if (waitMs > 0) caller.willWait?.('take')
      const process = processName(host || caller.address, pid)
      const request = {
        ...workerOf(caller),
        process,
        kinds,
        messagesMax: max,
        prefetch,
        bytesMax: TAKE_BYTES_MAX,
        waitMs,
        leaseMs,
        graceMs,
        key: keyOf(caller, host, pid),
      }
      let undo: ((nowMs: number) => void) | undefined
      // If this broker no longer leads, the leases end by their time.
      const abort = () => void broker.command((_, nowMs) => undo?.(nowMs)).catch(() => undefined)
      let refusal: GomqError | undefined
      const stopChecks = caller.requester.whileKnown((error) => {
        refusal = error
        abort()
      })
      try {
        const taking = commandAnswer<Taken>(broker, ({ taking }, nowMs, then) => {
          undo = taking.take(name, request, nowMs, then)
        })
        caller.ifUnanswered?.(abort)
        const taken = await taking
        const items = itemsOf(taken, caller)
        return { items, mayPrefetch: (items.length > 0 && taken.mayPrefetch) || undefined }
      } catch (error) {
        abort()
        // The worker's next request can go to the new leader. Only the engine knows that a key has no leases.
        const holdsNothing = request.key === undefined || undo !== undefined
        if (holdsNothing && broker.cluster.replicas > 1 && GomqError.from(refusal ?? error).code === 'SHUTTING_DOWN')
          return { items: [] }
        throw refusal ?? error
      } finally {
        stopChecks()
      }
    },
    extendLeases: async ({ receipts, leaseMs, progress: progressValue, log, cost }, caller) => {
      const bytes = progressValue == null ? undefined : packValue(progressValue, { name: 'progress', mendsText: true })
      const progress = bytes && bytes.byteLength <= JOB_PROGRESS_BYTES_MAX ? bytes : undefined
      if (log !== undefined && receipts.length > 1)
        throw new GomqError('INVALID_ARGUMENT', 'log belongs to one job; send it with one receipt')
      if (cost !== undefined && receipts.length > 1) refuse('cost belongs to one attempt; send it with one receipt')
      const answers = await answersFor(broker, caller, receipts, (worker, valid, { taking }, nowMs, then) => {
        const texts = valid.map(({ receipt }) => receipt)
        taking.extend(worker, texts, { leaseMs, progress, log, cost }, nowMs, then)
      })
      const warning = `progress has more than ${JOB_PROGRESS_BYTES_MAX} bytes, and is dropped; report a number or a few fields`
      return progress === bytes ? answers : { ...answers, warning }
    },
    takeDeaths: async ({ queue, heard = [], max }, caller) => {
      const [name, { principal }] = [groupNamedBy({ queue }, 'name'), workerOf(caller)]
      return { ids: await broker.command(({ deaths }, nowMs) => deaths.take(principal, name, heard, max, nowMs)) }
    },
    suspendJob: async (input, caller) => {
      const { receipt, checkpoint, sequence, exclusive, cost } = input
      const terms = {
        ...waitOf(broker, messageBytesMax, input, caller),
        checkpoint: checkpoint === undefined ? null : packValue(checkpoint, { name: 'checkpoint' }),
        written: sequence,
        exclusive,
        cost,
      }
      let warning: string | undefined
      await commandAnswer<undefined>(broker, ({ taking }, nowMs, then) =>
        taking.suspend({ ...workerOf(caller), warn: (text) => (warning = text) }, receipt, terms, nowMs, then),
      )
      for (const { batch } of terms.added) broker.clientMeasures?.trafficOf(HTTP).handlePublished(batch)
      return { isChanged: true, ...(warning !== undefined && { warning }) }
    },

    settleMessages: async ({ items }, caller) => {
      const settlements = items.map((item) => ('error' in item ? item : settlementOf(item, messageBytesMax)))
      const answers = await answersFor<Settlement>(
        broker,
        caller,
        settlements,
        (worker, valid, { taking }, nowMs, then) => taking.settle(worker, valid, nowMs, then),
      )
      const isTooLarge = settlements.some((each) => 'result' in each && each.result?.code === 'MESSAGE_TOO_LARGE')
      return isTooLarge ? { ...answers, warning: RESULT_WARNING } : answers
    },
  }
}

/** Two processes that have chosen the same key must not share their leases. */
function keyOf(
  { requester, idempotencyKey }: Caller,
  host: string | undefined,
  pid: number | undefined,
): number | undefined {
  if (idempotencyKey === undefined) return undefined
  return hash('sha256', JSON.stringify([requester.user, host, pid, idempotencyKey]), 'buffer').readUIntBE(0, 6)
}

function workerOf({ requester, address }: Caller): Worker {
  requester.staysKnown()
  return { principal: requester, remote: address }
}

function itemsOf({ parts, messages, leaseMs, startWithinMs, tenants }: Taken, { hold }: Caller): TakenItem[] {
  const items: TakenItem[] = []
  for (const { header, ranges, payload } of parts) {
    hold(payload.byteLength)
    const records = header === null ? storedRecords(payload) : DeliveredRecords.ofPart(header, ranges!, payload)
    for (let index = 0; index < records.count; index++) {
      const taken = messages.get(records.offsetAt(index))
      if (taken === undefined) continue
      const { receipt, attempt, maxAttempts, interruptions, maxInterruptions, runsOnce, isPrefetched, postponements } =
        taken
      const message = messageJson(header ?? payload, records, index)
      const { kind, tenant: own, attemptTimeoutMs } = jobTraitsOf(records.topic)
      const tenant = tenants ? tenantOf(tenants.by, records.topic, keyAt(records, index)) : own
      // JSON leaves out the fields that are undefined.
      const item = {
        receipt,
        attempt,
        maxAttempts,
        interruptions,
        maxInterruptions,
        runsOnce,
        startWithinMs: isPrefetched && startWithinMs,
        postponements,
        leaseMs: Math.min(leaseMs, attemptTimeoutMs ?? leaseMs),
        attemptTimeoutMs,
        topic: records.topic,
        id: message.headers?.[JOB_HEADER],
        kind,
        tenant,
        isBytes: (message.encoding === 'text' && !records.record(index).isText) || undefined,
        hasBytes: showsBytes(message.value) || undefined,
      }
      items.push(Object.assign(item, message, checkpointJson(records, index)) as TakenItem)
    }
  }
  return items
}

/** Null also if the record cannot be decoded. */
function keyAt(records: DeliveredRecords, index: number): string | Uint8Array | null {
  try {
    return records.record(index).key
  } catch {
    return null
  }
}

function settlementOf(item: SettleItem, resultBytesMax: number): Settlement | InvalidItem {
  const { receipt, outcome, delayMs = null, reason = null, code, stack, causes, result, resultError } = item
  const { wholeTenant, wholeGroup, handOver } = item
  const pauses = wholeGroup ? 'group' : wholeTenant ? 'tenant' : null
  try {
    if (pauses !== null && (outcome !== 'returned' || delayMs === null))
      throw new GomqError('INVALID_ARGUMENT', 'wholeTenant and wholeGroup need the outcome "returned" and delayMs')
    if (handOver && (outcome !== 'returned' || delayMs !== null))
      refuse('handOver needs the outcome "returned", and no delayMs')
    if (resultError !== undefined && (outcome !== 'done' || result !== undefined))
      refuse('resultError needs the outcome "done", and no result')
    return {
      receipt,
      outcome,
      delayMs,
      reason,
      details:
        code || stack || causes ? { code: code || null, causes: causes || null, stack: stack || null } : undefined,
      lacksRoom: item.lacksRoom,
      mayBeLate: item.late,
      handOver,
      confirmsDeath: item.confirmsDeath,
      written: item.sequence,
      pauses,
      log: item.log,
      cost: item.cost,
      result: outcome === 'done' ? resultOf(item, resultBytesMax) : null,
    }
  } catch (error) {
    if (!(error instanceof GomqError)) throw error
    return { receipt, error }
  }
}

/** A result that cannot be stored does not keep its job from being done. */
function resultOf({ result, resultError, code }: SettleItem, bytesMax: number): Settlement['result'] {
  if (resultError !== undefined) return { value: null, code: code || 'INVALID_ARGUMENT', error: resultError }
  return result === undefined ? null : packResult(result, bytesMax)
}

/** Runs a command for the valid items, and answers for all. */
async function answersFor<Item extends { readonly receipt: string }>(
  broker: Broker,
  caller: Caller,
  items: readonly (Item | InvalidItem)[],
  run: (
    worker: Worker,
    valid: Item[],
    commands: Commands,
    nowMs: number,
    then: (answer: ReceiptErrors | GomqError) => void,
  ) => void,
): Promise<ReceiptAnswers> {
  const valid = items.filter((item): item is Item => !('error' in item))
  let warning: string | undefined
  const errors = await commandAnswer<ReceiptErrors>(broker, (...given) =>
    run({ ...workerOf(caller), warn: (text) => (warning = text) }, valid, ...given),
  )
  let next = 0
  return {
    ...(warning !== undefined && { warning }),
    items: items.map((item) => {
      const { receipt } = item
      const error = 'error' in item ? item.error : errors[next++]
      return error === undefined
        ? { receipt, ok: true }
        : { receipt, ok: false, code: error.code, detail: error.message }
    }),
  }
}
