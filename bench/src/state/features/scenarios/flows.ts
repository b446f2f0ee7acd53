import type { Job, Queue, QueueJob } from '@gomq/client'
import { change, read, type Scenario } from '../scenario.js'
import type { Stage } from '../stage.js'
import { addJobs, affected, countOf, fill, inParallel, leaves, ONE, orderOf, poll, runJobs, times } from '../steps.js'

/** The `unique` name of a parent with many children. */
const PARENT = 'parent'

/** Jobs that wait for other jobs. */
export const FLOWS: readonly Scenario[] = [
  {
    name: 'chain',
    size: 1_000,
    features: [
      change('Node.js', 'add', addChain, leaves('queued', 'blocked')),
      change('Node.js', 'run', ({ queue, size }) => runJobs([queue], size), leaves('done')),
      change('Node.js', 'fail from its first job', failChain, { prepare: addChain, ...leaves('dead') }),
    ],
  },
  {
    name: 'children of one parent',
    size: 10_000,
    features: [
      change('Node.js', 'add', addFamily, leaves('queued')),
      read(
        'console',
        'count',
        async (s) =>
          (await poll<{ queued: number }>(s, `/v1/jobs/counts?parent=${(await parentsOf(s).find(PARENT).get()).id}`))
            .queued,
      ),
      change('Node.js', 'run', ({ queue, size }) => runJobs([queue], size), leaves('done')),
      change('Node.js', 'read their results', readResults),
      read('HTTP', 'dry run: cancel with the parent', (s) => affected(cancelFamily(s, true)), {
        prepare: addFamily,
      }),
      change('HTTP', 'cancel with the parent', (s) => cancelFamily(s, false), leaves('cancelled')),
    ],
  },
  {
    name: 'flows of four jobs',
    size: 5_000,
    features: [
      change('Node.js', 'add', addFlows, leaves('blocked')),
      read(
        'HTTP',
        'dry run: remove the children',
        (s) => affected(s.admin.jobs.removeAll({ queue: `${s.name}/children`, states: ['queued'], dryRun: true })),
        { expected: (size) => 3 * size },
      ),
      change('Node.js', 'run', (s) => runJobs([childrenOf(s), s.queue], 4 * s.size), leaves('done')),
    ],
  },
  {
    name: 'suspensions',
    size: 5_000,
    features: [
      change('Node.js', 'suspend for a child', (s) => runJobs([s.queue], s.size, suspendOnce(s)), {
        prepare: fill,
        ...leaves('blocked'),
      }),
      change('Node.js', 'complete the children', completeChildren, leaves('queued')),
      change('Node.js', 'resume', ({ queue, size }) => runJobs([queue], size), leaves('done')),
      change('Node.js', 'suspend with an exclusive key', (s) => runJobs([s.queue], s.size, suspendOnce(s, true)), {
        prepare: ({ queue, size }) => addJobs(queue, size, (i) => ({ key: `order-${i}` })),
        ...leaves('blocked'),
      }),
    ],
  },
  {
    name: 'steps of one job',
    size: 500,
    features: [change('Node.js', 'suspend for each step', runSteps, { ...leaves('done'), ...ONE })],
  },
]

/** Adds jobs that each wait for the one before. */
export async function addChain({ mq, queue, size }: Pick<Stage, 'mq' | 'queue' | 'size'>): Promise<void> {
  const tx = mq.transaction()
  let after: Job[] = []
  for (let i = 0; i < size; i++) after = [tx.add(queue, orderOf(i), i === 0 ? {} : { after })]
  await tx.commit()
}

/** Adds a flow for each item of the stage: a parent in its queue, and three children. */
export function addFlows(stage: Stage): Promise<number> {
  const children = childrenOf(stage)
  return inParallel(stage.size, 50, (i) => {
    const tx = stage.mq.transaction()
    tx.add(stage.queue, orderOf(i), { after: times(3, () => tx.add(children, orderOf(i))) })
    return tx.commit()
  })
}

function childrenOf({ mq, name }: Stage): Queue {
  return mq.queue(`${name}/children`)
}

function parentsOf({ mq, name }: Stage): Queue {
  return mq.queue(`${name}/parents`)
}

async function failChain({ queue }: Stage): Promise<void> {
  await runJobs([queue], 1, (job) => job.fail('refused'))
  await queue.whenEmpty()
}

async function addFamily(stage: Stage): Promise<void> {
  const tx = stage.mq.transaction()
  tx.add(parentsOf(stage), 'all', { unique: PARENT, after: times(stage.size, (i) => tx.add(stage.queue, orderOf(i))) })
  await tx.commit()
}

async function readResults(stage: Stage): Promise<number> {
  let results = 0
  await runJobs([parentsOf(stage)], 1, async (job) => (results = await countOf(job.results())))
  return results
}

function cancelFamily({ admin, name }: Stage, dryRun: boolean) {
  return admin.jobs.cancel({ queue: `${name}/parents`, name: PARENT }, { children: true, dryRun })
}

function suspendOnce({ name }: Stage, exclusive?: true): (job: QueueJob) => Promise<void> {
  const children = [{ queue: `${name}/children`, value: 'approve' }]
  return (job) => job.suspend({ children, checkpoint: 'asked', ...(exclusive && { exclusive }) })
}

async function completeChildren(stage: Stage): Promise<void> {
  const queue = childrenOf(stage)
  const children = await Array.fromAsync(queue.jobs())
  await inParallel(children.length, 50, (i) => queue.job(children[i]!.id).complete('approved'))
}

async function runSteps(stage: Stage): Promise<void> {
  const { queue, size } = stage
  const suspend = suspendOnce(stage)
  let steps = 0
  await queue.add('agent')
  const agent = runJobs([queue], size + 1, (job) => steps++ < size && suspend(job))
  await Promise.all([agent, runJobs([childrenOf(stage)], size)])
}
