import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { blocksOf } from '../support/installing/doc-blocks.js'
import { readPage } from '../support/installing/doc-pages.js'
import { sharedBroker } from '../support/processes/shared-broker.js'
import { skipWithoutPython, startPythonFile } from '../support/workers/worker-process.js'

const broker = sharedBroker()

skipWithoutPython()

test("the guide's workers serve its producers, which print what their comments say", async () => {
  const programs = blocksOf(readPage('docs/guides/python.md')).filter(({ language }) => language === 'python')
  expect(programs).toHaveLength(8)
  for (const { text } of programs) {
    const python = startPythonFile(text.replace('http://127.0.0.1:8000', broker.httpUrl))
    if (text.includes('.work(')) continue
    expect(await python.exitCode, python.stderr).toBe(0)
    expect(python.stdout.trim().split(/ *\n/)).toEqual(text.match(/(?<=\) {2}# ).*/g))
  }

  // The server of the guide on output adds such a job.
  await using mq = await connect(broker.url)
  const job = await mq.queue('answers').add({ user: 'ann' })
  const chunks: unknown[] = []
  for await (const item of job.output()) if (item.type === 'chunk') chunks.push(item.value)
  expect(chunks).toEqual(['An ', 'answer '])
  expect((await admin(mq).groups.get('$queues/answers')).rate).toMatchObject({ count: 5_000_000, costPerJob: 250 })
})
