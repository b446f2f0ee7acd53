import { test } from 'vitest'
import { JobBench } from '../support/job-bench.js'
import { Transcript } from '../support/transcript.js'
import { golden } from './golden-files.js'

const SETTINGS = { filters: ['jobs/#'], ackTimeoutMs: 10_000, maxAttempts: 3 }

/** A worker on connection 1 has got the first of `count` jobs, as many as `inWorkMax` allows. */
function withJobs(count: number, inWorkMax: number) {
  const bench = new JobBench({ groupReturnMs: 2_000 })
  bench.work(1, { settings: { ...SETTINGS, inWorkMax } })
  for (let number = 1; number <= count; number++) bench.add({ number })
  const held = bench.takeHanded(1)
  const story = new Transcript(bench)
  const ask = (...numbers: number[]) =>
    story.do(`a caller asks for the jobs ${numbers.join(', ')}`, () => {
      for (const number of numbers) bench.sendAsk(number, 'status')
    })
  return { bench, held, story, ask }
}

test('a broker restarts with a job that runs, one that is postponed and one that has failed', () => {
  const { bench, held, story, ask } = withJobs(3, 0)
  story.do('the worker begins three jobs', () => {
    bench.sendBegin(1, held)
    bench.pass(20)
  })
  story.do('it postpones the second', () => bench.settle(1, [held[1]!], 'returned', { delayMs: 5_000 }))
  story.do('it fails with the third', () => bench.settle(1, [held[2]!], 'retry', { delayMs: 5_000 }))
  story.do('the broker restarts, and the worker stays away', () => bench.crash())
  ask(1, 2, 3)
  story.do('another worker joins', () => bench.work(2, { settings: {} }))
  story.do('the two delays end, and it finishes these jobs', () => {
    bench.pass(5_100)
    const sent = [...bench.sent.get(2)!]
    bench.settle(2, bench.takeHanded(2))
    bench.sent.set(2, [...sent, ...bench.take(2)])
  })
  story.do('the lease of the first job ends', () => bench.pass(10_000))
  golden.expectText('jobs-over-a-restart', story.text)
})

test('a worker claims its jobs after a failover', () => {
  const { bench, held, story, ask } = withJobs(3, 2)
  story.do('the worker begins two jobs, the limit of the group', () => {
    bench.sendBegin(1, held)
    bench.pass(20)
  })
  story.do('another broker leads', () => bench.crash())
  story.do('another worker joins, and gets nothing', () => {
    bench.work(2, { settings: {} })
    bench.pass(3_000)
  })
  story.do('a caller cancels the second job', () => {
    bench.sendAsk(2, 'cancel')
    bench.commitAll()
  })
  story.do('the first worker returns', () => bench.work(1, { settings: {}, claims: held, messages: 0 }))
  story.do('it reports both jobs as done', () => bench.settle(1, held))
  ask(1, 2, 3)
  golden.expectText('claim-after-failover', story.text)
})
