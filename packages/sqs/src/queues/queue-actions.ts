import {
  GomqError,
  GROUP_ATTEMPTS_MAX,
  type GroupSettings,
  groupOfQueue,
  parseRedrivePolicy,
  RETENTION_SEC,
  tenantLevelOf,
} from '@gomq/protocol'
import type { Action, Call } from '../action.js'
import { LISTED_QUEUES_MAX } from '../limits.js'
import type { QueuePort } from '../queue-port.js'
import { invalid, invalidValue, SqsError } from '../sqs-error.js'
import { arnOf, isFifo, isServed, sqsNameOf, urlOf, withSlashes } from './addresses.js'
import { queueNamed, queueOf, queueWith, resolveName } from './queue.js'
import { type Attributes, checkedAttributes, defaultOf, settingsFor, unknownAttribute } from './queue-attributes.js'
import { labelsFor } from './tags.js'

/** The actions on whole queues. */
export const QUEUE_ACTIONS: Readonly<Record<string, Action>> = {
  async CreateQueue({ input, port, request }) {
    const name = input.required('QueueName')
    const given = input.pairs('Attributes')
    checkName(name, new Map(given).get('FifoQueue')?.toLowerCase() === 'true')
    const wanted = withResolvedTarget(port, checkedAttributes(name, given))
    const tags = labelsFor([...input.pairs('tags'), ...input.pairs('Tags')])
    const known = resolveName(port, name)
    if (port.settingsOf(known) === undefined)
      await create(port, name, wanted, tags).catch((error) => {
        // A team that may use only `shop/#` means `shop/emails` by `shop__emails`.
        const [nested, isDenied] = [withSlashes(name), GomqError.from(error).code === 'NOT_AUTHORIZED']
        if (!isDenied || nested === name || !isServed(nested)) throw error
        return create(port, nested, wanted, tags)
      })
    else if (port.isProvisional(known)) await create(port, known, wanted, tags)
    // Also after creating it, because another request may have been first.
    const { attributes, retentionMs, name: found } = queueNamed(port, resolveName(port, name))
    // A pin must not stop a program that creates its queue at each start.
    const unpinned = queueWith(found, port.settingsWithoutPins(found)).attributes
    // A queue without retention keeps messages for as long as any caller wants.
    const isMet = (each: string) =>
      [attributes[each], unpinned[each]].includes(wanted[each]) || (each === 'MessageRetentionPeriod' && !retentionMs)
    const differing = Object.keys(wanted).filter((each) => !isMet(each))
    const policy = wanted['RedrivePolicy']
    const isOnlyCount = differing.join() === 'RedrivePolicy' && haveSameTarget(policy!, attributes['RedrivePolicy']!)
    if (differing.length === 0 || (isOnlyCount && (await port.restorePolicy(found, policy!))))
      return { QueueUrl: urlOf(request, name) }
    throw new SqsError(
      'QueueNameExists',
      `A queue already exists with the same name and a different value for attribute ${differing[0]}`,
    )
  },

  async GetQueueUrl({ input, port, request }) {
    return { QueueUrl: urlOf(request, queueNamed(port, resolveName(port, input.required('QueueName'))).name) }
  },

  async GetQueueAttributes(call) {
    const [queue, names] = [queueOf(call), call.input.texts('AttributeNames')]
    const { queued, retrying, inWork, delayed, blocked } = await call.port.call('countJobs', { queue: queue.name })
    const all = {
      ...queue.attributes,
      RedrivePolicy: sqsNameOf(queue.attributes['RedrivePolicy']!),
      QueueArn: arnOf(queue.name),
      ApproximateNumberOfMessages: String(queued + retrying),
      ApproximateNumberOfMessagesNotVisible: String(inWork),
      ApproximateNumberOfMessagesDelayed: String(delayed + blocked),
    }
    for (const name of names) if (name !== 'All' && !Object.hasOwn(all, name)) throw unknownAttribute(name)
    const shown = Object.entries(all).filter(
      ([name, value]) => value && (names.includes('All') || names.includes(name)),
    )
    return shown.length === 0 ? {} : { Attributes: Object.fromEntries(shown) }
  },

  async SetQueueAttributes(call) {
    const [queue, { input, port }] = [queueOf(call), call]
    const { name } = queue
    const wanted = withResolvedTarget(port, checkedAttributes(name, input.pairs('Attributes')))
    checkRedriveTarget(port, name, wanted)
    await port.change(name, settingsFor({ ...wanted, LastModifiedTimestamp: timestampOf(port) }, queue))
  },

  async ListQueues(call) {
    const prefix = call.input.text('QueueNamePrefix') ?? ''
    const { urls, NextToken } = await pageOf(call, (name) => sqsNameOf(name).startsWith(prefix))
    return urls.length === 0 ? {} : { QueueUrls: urls, NextToken }
  },

  async ListDeadLetterSourceQueues(call) {
    const { name } = queueOf(call)
    const { urls, NextToken } = await pageOf(call, (...source) => queueWith(...source).redrive?.target === name)
    return { queueUrls: urls, NextToken }
  },

  PurgeQueue: (call) => call.port.purge(queueOf(call).name),
  DeleteQueue: (call) => call.port.delete(queueOf(call).name),
}

function create(port: QueuePort, name: string, wanted: Attributes, tags: Record<string, string>): Promise<void> {
  checkRedriveTarget(port, name, wanted)
  const now = timestampOf(port)
  const first = { VisibilityTimeout: defaultOf('VisibilityTimeout'), CreatedTimestamp: now, LastModifiedTimestamp: now }
  const settings = settingsFor({ ...first, ...wanted }, { retentionMs: 1000 * RETENTION_SEC.byDefault })
  return port.create(name, {
    ...settings,
    labels: { ...settings.labels, ...tags },
    maxAttempts: GROUP_ATTEMPTS_MAX,
    ...(!isFifo(name) && { tenants: { by: { topicLevel: tenantLevelOf(groupOfQueue(name)) } } }),
  })
}

function checkName(name: string, wantsFifo: boolean): void {
  if ((wantsFifo ? /^[\w-]{1,75}\.fifo$/ : /^[\w-]{1,80}$/).test(name)) return
  throw invalid(
    'A queue name has 1 to 80 alphanumeric characters, hyphens or underscores. It ends with .fifo if, and only if, the attribute FifoQueue is true.',
  )
}

/** A stored policy has the target's name in GoMQ, because it must mean the same queue to every user. */
function withResolvedTarget(port: QueuePort, wanted: Attributes): Attributes {
  if (!wanted['RedrivePolicy']) return wanted
  const { text, target } = parseRedrivePolicy(wanted['RedrivePolicy'])!
  return { ...wanted, RedrivePolicy: text.replace(`:${target}"`, `:${resolveName(port, target)}"`) }
}

function haveSameTarget(policy: string, other: string): boolean {
  return parseRedrivePolicy(policy)?.target === parseRedrivePolicy(other)?.target
}

function checkRedriveTarget(port: QueuePort, name: string, { RedrivePolicy: policy }: Attributes): void {
  if (!policy) return
  const { target } = parseRedrivePolicy(policy)!
  if (port.settingsOf(target) === undefined)
    throw invalidValue('RedrivePolicy', policy, 'Dead letter target does not exist')
  if (isFifo(target) !== isFifo(name))
    throw invalidValue('RedrivePolicy', policy, 'Dead letter target must be a queue of the same type')
}

async function pageOf({ input, port, request }: Call, isWanted: (name: string, settings: GroupSettings) => boolean) {
  const asked = input.integer('MaxResults', 1, LISTED_QUEUES_MAX)
  const [after, count] = [input.text('NextToken') ?? '', asked ?? LISTED_QUEUES_MAX]
  const names = await port.list((name, settings) => isServed(name) && isWanted(name, settings), after, count + 1)
  return {
    urls: [...new Set(names.slice(0, count).map((name) => urlOf(request, name)))],
    NextToken: asked !== undefined && names.length > count ? names[count - 1] : undefined,
  }
}

function timestampOf(port: QueuePort): string {
  return String(Math.floor(port.nowMs() / 1000))
}
