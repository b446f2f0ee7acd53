import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { startProgram } from '../../support/workers/worker-process.js'

const PROGRAM = `const { connect } = await import('${import.meta.resolve('@gomq/client')}')
  const mq = await connect(process.argv[1])
  mq.queue('doubles').work(({ value }) => 2 * value)
  mq.queue('parents').work(async (job) => {
    if (job.value === 'bug') return void Promise.reject(new Error('a bug of the program'))
    if (job.value === 'cancelled') {
      const stopped = new Promise((resolve) => job.signal.addEventListener('abort', resolve, { once: true }))
      const [first, second] = ['a', 'b'].map(async (name) => await job.step(name, () => (console.log(name), stopped)))
      return [await first, await second]
    }
    const branch = async (value) => 1 + (await job.call(\`double \${value}\`, { queue: 'doubles', value }))
    const [first, second] = [branch(1), branch(2)]
    return [await second, await first]
  })`

test('a branch that nothing awaits at a stop does not end the process, and any other rejection does', async () => {
  await using broker = await BrokerProcess.start()
  await using mq = await connect(broker.url)
  const worker = startProgram(process.execPath, ['--input-type=module', '-e', PROGRAM, broker.url], {})
  const parents = mq.queue('parents')
  const cancelled = await parents.add('cancelled')
  await expect.poll(() => worker.stdout).toBe('a\nb\n')
  await cancelled.cancel()
  for (const _ of [1, 2]) {
    const job = await parents.add('sum')
    expect(await Promise.race([job.result(), worker.exitCode])).toEqual([5, 3])
  }
  expect(worker.stderr).toBe('')
  await parents.add('bug')
  expect([await worker.exitCode, worker.stderr]).toEqual([1, expect.stringContaining('a bug of the program')])
})
