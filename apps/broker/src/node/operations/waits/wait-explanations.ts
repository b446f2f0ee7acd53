import { type JobWaitInfo, type QueueWaitInfo, rateText, usedText } from '@gomq/api'
import type { Rate } from '@gomq/protocol'
import {
  type JobWaitFacts,
  type JobWaitReason,
  queueOf,
  queueOption,
  shellOption,
  shellWord,
  shown,
} from '@gomq/protocol'

type Words = readonly [text: string, advice: string]

/**
 * Says what a job waits for, and what to do. The console, gomqctl and alerts all show these words.
 * @param hidesNames  whether the reader may not know the tenant, the kind and other jobs
 * @param id  that of the job, if the reader may know it
 */
export function waitWords(
  group: string,
  wait: JobWaitFacts & Partial<Pick<QueueWaitInfo, 'others' | 'error' | 'count'>>,
  hidesNames: boolean,
  id = 'ID',
): Pick<JobWaitInfo, 'text' | 'advice'> {
  const { reason, until, worker, kind, others, postponements, error, rate, used } = wait
  const heldBy = hidesNames ? undefined : wait.heldBy
  const queue = queueOf(group)!
  const isOfTenant = wait.tenant !== undefined || others === 'tenants'
  const tenant = !isOfTenant ? undefined : hidesNames || others ? 'TENANT' : wait.tenant!
  const namedTenant = tenant ? `tenant ${shellWord(tenant)}` : 'the jobs without a tenant'
  const owner = !isOfTenant ? 'the queue' : others ? 'other tenants' : hidesNames ? 'a tenant' : namedTenant
  const set = (option: string) =>
    tenant === undefined ? queuesCommand('set', [queue], option) : queuesCommand('set-tenant', [queue, tenant], option)
  const resume = tenant === undefined ? queuesCommand('resume', [queue]) : set('--resume')
  const jobs = (verb: string, state: string) => `gomqctl jobs ${verb} ${queueOption(queue)} --state ${state}`
  const holder = `That job must end first. A cancelled job holds up the others until its handler ends or is abandoned. To see it: ${heldBy ? `gomqctl jobs show ${heldBy}` : jobs('list', 'running,retrying')}`
  const named = worker === undefined ? '' : ` (${worker})`
  if (kind !== undefined || others === 'kinds') {
    const known = kind && !hidesNames ? kind : undefined
    const unnamed = others ? 'other kinds' : kind === '' ? 'jobs without a kind' : 'this kind of job'
    return {
      text: `a worker that handles ${known ? `the kind ${shellWord(known)}` : unnamed}`,
      advice: `No connected worker has such a handler. Start one, or remove the jobs if they are a mistake. To see them: ${jobs('list', 'queued,retrying')}${known ? ` ${shellOption('--kind', known)}` : ''}`,
    }
  }
  if (postponements !== undefined)
    return {
      text: `the end of a delay that a handler has asked for (postponed ${postponements === 1 ? 'once' : `${postponements} times`})`,
      advice: `Postponing uses no attempt, so it can go on for ever. Check what the handler waits for. To start that job now: gomqctl jobs run ${id}`,
    }
  // Of several jobs, only the one with the longest wait is known to have steps.
  if (wait.isBetweenSteps && (wait.count ?? 1) === 1)
    return { text: 'the end of a sleep or delay between its steps', advice: `To go on now: gomqctl jobs run ${id}` }
  if (rate !== undefined) return budgetWords(owner, rate, used, set)
  if (wait.isIsolating)
    return {
      text: 'the isolation of jobs that are suspected of crashing a worker',
      advice: `Interrupted jobs run apart after a repeated crash, and alone on their last attempt, so that only the culprit dies. This ends when they have run; more workers shorten it. To see them: ${jobs('list', 'running,retrying')}`,
    }
  if (wait.heldBy !== undefined && (reason === 'busy' || reason === 'limit'))
    return {
      text: `the handler of a cancelled job, which still has the slot${named}`,
      advice: `The slot is free when that handler ends or is abandoned. Let handlers react to job.signal, or restart the worker. To see the job: ${heldBy ? `gomqctl jobs show ${heldBy}` : jobs('list', 'cancelled')}`,
    }
  if (wait.willFail) return failingWords(heldBy, wait.count ?? 1, id)
  if (wait.heldBy !== undefined && reason === 'children') return failedChildWords(heldBy, wait.count ?? 1)
  const words: Record<JobWaitReason, Words> = {
    memory: isOfTenant
      ? [
          `memory for ${owner}`,
          'The queue cannot remember more tenants with waiting jobs or a used rate limit. Give the broker more memory, or spread the tenants over several queues.',
        ]
      : [
          'memory for jobs',
          'The broker holds back new jobs because started ones of their kind and tenant have taken the last of the memory, or it is full and refuses what handlers enqueue or write. Finish or remove jobs, or give it more memory or a higher --jobs-max.',
        ],
    disk: ['room on the disk', 'Free some space. To see what uses it: gomqctl disk'],
    pause: [
      `the end of the pause of ${owner}`,
      `${until === undefined ? '' : 'A worker requested the pause. '}To end it: ${resume}`,
    ],
    lostWorker: [
      `a lost worker${named}`,
      'Check its process and its network. The jobs and slots that it may hold are freed after ackTimeoutMs. Start another worker only if none is left.',
    ],
    noWorker: [
      'a worker to connect',
      'Start a worker. If one is running, it may be frozen; otherwise check its queue name, broker address and permissions.',
    ],
    key: ['another job with the same key', holder],
    name: ['another job with the same unique name', holder],
    window: [
      'fewer unfinished jobs',
      `Too many jobs wait for a retry or a key. Fix the cause, then run them: ${jobs('run', 'retrying')}`,
    ],
    limit: [
      `the limit on running jobs of ${owner}`,
      `Look for jobs that hang, or raise the limit: ${set('--in-work-max N')}`,
    ],
    rate: [`the rate limit of ${owner}`, `Wait, or raise the limit: ${set('--rate N/1s')}`],
    busy: [
      `a busy worker${named} to become free`,
      `Start more workers, or look for jobs that hang: ${jobs('list', 'running')}`,
    ],
    running: [`a running handler${named}`, 'If it hangs, cancel the job or restart the worker.'],
    retry: [
      'a retry',
      `${error ? `The last attempt failed with ${shown(error)}. ` : ''}To retry all now: ${jobs('run', 'retrying')}`,
    ],
    children: ['children to finish', `To see why they wait: gomqctl jobs list --parent ${id}`],
    delay: ['the end of a delay', `To start that job now: gomqctl jobs run ${id}`],
  }
  const [text, advice] = words[reason]
  return { text, advice }
}

/** @param child  undefined if it was erased, or the reader may not know it */
function failingWords(child: string | undefined, parentCount: number, id: string) {
  const cause = child && parentCount === 1 ? `its child ${child} is dead or cancelled` : 'a child has failed'
  return {
    text: `other children to finish, and then it will fail, because ${cause}`,
    advice: `To save the flow, retry the dead child: gomqctl jobs retry ${child ?? 'ID'}. To end the flow now: gomqctl jobs cancel ${id} --children`,
  }
}

/** @param child  that of the parent that has waited longest; undefined if the reader may not know it */
function failedChildWords(child: string | undefined, parentCount: number) {
  const example = child === undefined ? '' : `, such as ${child}`
  return {
    text:
      child && parentCount === 1
        ? `its child ${child}, which is dead or cancelled`
        : `a dead or cancelled child${example}`,
    advice: `To run a dead child again: gomqctl jobs retry ${child ?? 'ID'}. To go on without it: gomqctl jobs remove ${child ?? 'ID'}`,
  }
}

/** @param used  undefined for several tenants */
function budgetWords(owner: string, rate: Rate, used: number | undefined, set: (option: string) => string) {
  const text = `the budget of ${owner}`
  const now = rateText(rate)
  if (used !== undefined && used + rate.costPerJob! <= rate.count && rate.burst !== rate.count)
    return {
      text: `${text}, which is spread over its period (${usedText(used, rate)})`,
      advice: `Wait, or let more of it be used at once: ${set(`--rate ${now.replace(/(\+\d+)?@/, '+N@')}`)}`,
    }
  return {
    text: used === undefined ? text : `${text} (${usedText(used, rate)})`,
    advice: `Wait, or raise the budget: ${set(`--rate ${now.replace(/^\d+|(?<=\+)\d+/g, 'N')}`)}`,
  }
}

/**
 * The words for a job that seems to wait for a worker while the broker's disk fails; undefined for other waits.
 * @param fault  undefined if the reader may not know it
 */
export function faultWords(
  reason: JobWaitReason,
  fault: string | undefined,
): Pick<JobWaitInfo, 'text' | 'advice'> | undefined {
  if (reason !== 'noWorker' && reason !== 'busy') return undefined
  return {
    text: "a worker, or the repair of the broker's disk",
    advice: `Workers may be unable to get jobs, because ${fault ?? 'the disk fails. The log of the broker says what to do'}.`,
  }
}

function queuesCommand(verb: string, names: readonly string[], ...options: string[]): string {
  const words = names.map(shellWord)
  const isLikeOption = names.some((name) => name.startsWith('-'))
  return ['gomqctl queues', verb, ...(isLikeOption ? [...options, '--', ...words] : [...words, ...options])].join(' ')
}
