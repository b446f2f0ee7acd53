import type { GroupSettings } from '@gomq/protocol'
import { groupOfQueue, RETENTION_SEC, type RedrivePolicy, redrivePolicyOf, retentionOf } from '@gomq/protocol'
import type { Call } from '../action.js'
import type { QueuePort } from '../queue-port.js'
import { invalidValue, missing, noSuchQueue } from '../sqs-error.js'
import { isFifo, isServed, nameInUrl, sqsNameOf, withSlashes } from './addresses.js'
import { type Attributes, attributesOf } from './queue-attributes.js'
import { parseAllowPolicy } from './redrive-allow-policy.js'

/** A queue of GoMQ in the terms of SQS. */
export interface Queue {
  readonly name: string
  readonly isFifo: boolean
  readonly labels: Readonly<Record<string, string>>
  readonly attributes: Attributes
  /** Undefined: its jobs do not expire. */
  readonly retentionMs: number | undefined
  /** Of each new message; see `QueueRetention.ttlMs`. */
  readonly ttlMs: number | undefined
  readonly redrive: RedrivePolicy | undefined
}

/** Saves reading the labels for each request. */
const KNOWN = new WeakMap<GroupSettings, Queue>()

/** The queue that a request names, in `QueueUrl` or else in its path. @throws SqsError */
export function queueOf({ input, request, port }: Call): Queue {
  const name = nameInUrl(input.text('QueueUrl') ?? request.url.split('?', 1)[0]!)
  if (name === '') throw missing('QueueUrl')
  return queueNamed(port, resolveName(port, name))
}

/** The name in GoMQ for an SQS name: the one with slashes if the user has only that queue, else the name itself. */
export function resolveName(port: QueuePort, sqsName: string): string {
  const nested = withSlashes(sqsName)
  const exists = (name: string) => isServed(name) && port.settingsOf(name) !== undefined
  return nested !== sqsName && !exists(sqsName) && exists(nested) ? nested : sqsName
}

/** @throws SqsError  there is no such queue */
export function queueNamed(port: QueuePort, name: string): Queue {
  const settings = isServed(name) ? port.settingsOf(name) : undefined
  if (settings === undefined) throw noSuchQueue()
  return queueWith(name, settings)
}

/** The queue that has these settings. */
export function queueWith(name: string, settings: GroupSettings): Queue {
  const known = KNOWN.get(settings)
  if (known !== undefined) return known
  const retention = retentionOf(groupOfQueue(name), settings.labels)
  // SQS has no value for "no limit", and programs expect a valid one.
  const attributes = {
    ...attributesOf(name, settings),
    ...(!retention && { MessageRetentionPeriod: String(RETENTION_SEC.max) }),
  }
  const queue = {
    name,
    isFifo: isFifo(name),
    labels: settings.labels ?? {},
    attributes,
    retentionMs: retention?.ms,
    ttlMs: retention?.ttlMs,
    redrive: redrivePolicyOf(groupOfQueue(name), settings.labels),
  }
  KNOWN.set(settings, queue)
  return queue
}

/** @throws SqsError  the `RedriveAllowPolicy` of the target, which has these settings, excludes the source */
export function checkRedriveAllowed(source: string, { target, text }: RedrivePolicy, settings: GroupSettings): void {
  const sources = parseAllowPolicy(queueWith(target, settings).attributes['RedriveAllowPolicy']!)?.sources
  if (sources && !sources.includes(source) && !sources.includes(sqsNameOf(source)))
    throw invalidValue('RedrivePolicy', text, `The RedriveAllowPolicy of ${target} does not allow the queue ${source}`)
}
