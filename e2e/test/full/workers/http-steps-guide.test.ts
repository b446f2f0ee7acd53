import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { blocksOf } from '../../support/installing/doc-blocks.js'
import { readPage } from '../../support/installing/doc-pages.js'
import { sharedBroker } from '../../support/processes/shared-broker.js'
import { startProgram } from '../../support/workers/worker-process.js'

const broker = sharedBroker()

test("the guide's HTTP worker takes steps, calls and sleeps, and the retry of its job retries a failed child", async () => {
  const { text } = blocksOf(readPage('docs/guides/other-languages.md')).find(({ text }) =>
    text.includes('steps/resume'),
  )!
  const program = text.replace('http://127.0.0.1:8000', broker.httpUrl)
  startProgram(process.execPath, ['--input-type=module', '--eval', program], {})
  await using mq = await connect(broker.url)
  let isAway = true
  mq.queue('checks', { maxAttempts: 1 }).work(() => (isAway ? Promise.reject(new Error('away')) : 'high'))
  const job = await mq.queue('refunds').add({ cents: 990 })
  await expect(job.result()).rejects.toThrow('away')
  isAway = false
  await job.retry()
  expect(await job.result()).toBe('paid 990')
  const { steps } = (await (await fetch(`${broker.httpUrl}/v1/jobs/steps?id=${job.id}`)).json()) as { steps: object[] }
  expect(steps).toMatchObject([{ name: 'load' }, { name: 'check' }, { name: 'cool off' }, { name: 'pay' }])
})
