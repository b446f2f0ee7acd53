import { type BatchJobs, GomqError, JOB_STATES, type Packet, PacketType, type QueuereqPacket } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { type BatchShape, batchOf } from '../support/client-batch.js'
import { CALLER, idOf, JobBench } from '../support/job-bench.js'
import { ALL_JOBS, JOB_IN, jobsInEveryState, QUEUE, queueJob } from '../support/queue-bench.js'
import { ROOT, teamBench } from '../support/team-bench.js'

function lineOf(what: string, answer: object | undefined): string {
  const isRefusal = answer instanceof GomqError || (answer as Packet).type === PacketType.ERROR
  return `${what}: ${isRefusal ? `${(answer as GomqError).code} ${(answer as GomqError).message}` : 'ok'}\n`
}

function askQueue(bench: JobBench, from: number, fields: Partial<QueuereqPacket>) {
  const usual = { action: 'get', group: QUEUE, id: null, selection: null, settings: null } as const
  const requestId = bench.requestId()
  bench.packet(from, { type: PacketType.QUEUEREQ, requestId, ...usual, ...fields })
  return bench.answerTo(requestId, from)
}

test('a command that does not fit its job says what to do instead', async () => {
  let text = ''
  for (const action of ['retry', 'runNow', 'remove'] as const)
    for (const state of JOB_STATES)
      text += lineOf(`${action} ${state}`, jobsInEveryState().change(action, JOB_IN[state])[0])
  const bench = jobsInEveryState()
  for (const state of ['inWork', 'queued'] as const) bench.cancel(JOB_IN[state])
  text += lineOf('remove a cancelled job that runs', bench.change('remove', JOB_IN.inWork)[0])
  text += lineOf('remove an ended child', bench.change('remove', JOB_IN.queued)[0])
  text += lineOf('remove all', bench.changeAll('remove')[0])
  for (const group of ['', 'g', QUEUE])
    for (const address of [{}, { id: null, name: 'n' }])
      text += lineOf('an unknown job', bench.answerTo(bench.sendAsk(99, 'status', { group, ...address })))
  for (const action of ['list', 'pause', 'counts'] as const)
    text += lineOf(`a bare ${action} of an unknown group`, askQueue(bench, CALLER, { action, group: 'g' }))
  await expect(text).toMatchFileSnapshot('refusals-of-job-commands.txt')
})

test("a user who asks about another's job is told which right it lacks", async () => {
  const all = ['q', 'jobs/#']
  const users = { adder: { publish: all }, reader: { subscribe: all }, stranger: {} }
  const bench = teamBench(users)
  bench.answerTo(bench.sendAdd([queueJob(1), { number: 2 }], ROOT), ROOT)
  let text = ''
  for (const [i, user] of Object.keys(users).entries())
    for (const [group, number, more] of [
      [QUEUE, 1, ['create', 'pause']],
      ['g', 2, []],
    ] as const) {
      for (const action of ['counts', 'list', 'get', 'retry', 'runNow', 'remove', ...more] as const)
        text += lineOf(
          `${user} ${action} ${group}`,
          askQueue(bench, i + 1, { action, group, id: idOf(number), selection: ALL_JOBS }),
        )
      text += lineOf(`${user} cancel ${group}`, bench.answerTo(bench.sendAsk(number, 'cancel', {}, i + 1), i + 1))
    }
  await expect(text.replaceAll('; an administrator can give it with gomqctl users', '')).toMatchFileSnapshot(
    'refusals-of-job-rights.txt',
  )
})

test('a malformed batch of jobs is refused, and nothing of it is stored', async () => {
  const two = { ids: [idOf(1), idOf(2)] }
  const cases: Record<string, Partial<BatchJobs> & BatchShape & { count?: number; dedupeId?: string; topic?: string }> =
    {
      'the shortest keepMs': {},
      'a shorter keepMs': { keepMs: 999 },
      'no keepMs outside a queue': { keepMs: 0 },
      'too few ids': { count: 2 },
      'one wrong id': { ids: [idOf(1), 'x'] },
      'an id twice': { ids: [idOf(1), idOf(1)] },
      'too few names': { ...two, names: ['a'] },
      'an empty name': { ...two, names: [null, ''] },
      'the longest name': { ...two, names: [null, 'ü'.repeat(128)] },
      'a longer name': { names: ['ü'.repeat(129)] },
      'a name and a dedupeId': { names: ['a'], dedupeId: 'a' },
      retained: { retain: true },
      'one compressed job': { isCompressed: true },
      'two compressed jobs': { ...two, isCompressed: true },
      'a parent that is not delayed': { after: [idOf(9)] },
      'two parents': { ...two, after: [idOf(9)], delay: 1 },
      'an unknown child': { after: [idOf(9)], delay: 1 },
      'a topic of no queue': { group: QUEUE },
      'a topic of a queue': { topic: `${QUEUE}/$0` },
      'a topic that the group does not read': { topic: 'other' },
    }
  let text = ''
  for (const [what, given] of Object.entries(cases)) {
    const { ids = [idOf(1)], count = ids.length, dedupeId, topic = 'jobs/a' } = given
    const bench = new JobBench()
    bench.work(1)
    bench.packet(1, {
      ...{ type: PacketType.TRANSACT, requestId: 99, acks: [] },
      batches: [batchOf(topic, Array(count).fill('job'), given)],
      ids: [dedupeId === undefined ? null : { ids: [dedupeId], dedupeMs: 1, isReplacing: false, callId: 1 }],
      jobs: [{ group: 'g', keepMs: 1_000, ids, names: null, after: null, ...given }],
    })
    const answer = bench.answerTo(99, 1)
    expect(bench.state.jobs.count, what).toBe(answer?.type === PacketType.ERROR ? 0 : count)
    text += lineOf(what, answer)
  }
  await expect(text).toMatchFileSnapshot('refusals-of-new-jobs.txt')
})
