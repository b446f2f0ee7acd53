import { expect, test } from 'vitest'
import { QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

// Release 0.5.0 left such a message if a job was removed just as it became due.
test.for([[[1]], [[1, 2]]])('a message of a queue without a row is not dispatched: jobs %j', ([numbers]) => {
  const bench = new QueueBench()
  bench.add(...numbers!.map((number) => queueJob(number)))
  bench.state.jobs.apply({ kind: 'jobsForgotten', rowIds: [bench.get(1).job.offset] })
  bench.work(1, { settings: {}, messages: 5 }, QUEUE)
  expect(bench.takeHanded(1)).toHaveLength(numbers!.length - 1)
  expect(bench.engine.listing.group(QUEUE)).toMatchObject({ returned: 0, inWork: numbers!.length - 1 })
})
