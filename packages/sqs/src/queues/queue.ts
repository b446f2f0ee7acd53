import type { GroupSettings } from '@gomq/protocol'
import type { Call } from '../action.js'
import type { QueuePort } from '../queue-port.js'
import { missing, noSuchQueue } from '../sqs-error.js'
import { isFifo, isServed, nameInUrl } from './addresses.js'
import { type Attributes, attributesOf } from './queue-attributes.js'
import { parseRedrivePolicy, type RedrivePolicy } from './redrive-policy.js'

/** A queue of GoMQ in the terms of SQS. */
export interface Queue {
  readonly name: string
  readonly isFifo: boolean
  readonly labels: Readonly<Record<string, string>>
  readonly attributes: Attributes
  readonly retentionMs: number
  readonly redrive: RedrivePolicy | undefined
}

/** Saves reading the labels for each request. */
const KNOWN = new WeakMap<GroupSettings, Queue>()

/** The queue that a request names, in `QueueUrl` or else in its path. @throws SqsError */
export function queueOf({ input, request, port }: Call): Queue {
  const name = nameInUrl(input.text('QueueUrl') ?? request.url.split('?', 1)[0]!)
  if (name === '') throw missing('QueueUrl')
  return queueNamed(port, name)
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
  const attributes = attributesOf(name, settings)
  const { RedrivePolicy: policy, MessageRetentionPeriod: retentionSec } = attributes
  const redrive = policy ? parseRedrivePolicy(policy) : undefined
  const queue = {
    name,
    isFifo: isFifo(name),
    labels: settings.labels ?? {},
    attributes,
    retentionMs: 1000 * Number(retentionSec),
    // SQS lets a queue be its own target. Its messages then stay where they are.
    redrive: redrive?.target === name ? undefined : redrive,
  }
  KNOWN.set(settings, queue)
  return queue
}
