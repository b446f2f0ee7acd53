import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from '@gomq/client'
import { missing, pathOf } from '@gomq/test-support/node'
import { expect, onTestFinished, test } from 'vitest'
import { blocksOf } from '../../support/installing/doc-blocks.js'
import { readPage } from '../../support/installing/doc-pages.js'
import { LinkedProject } from '../../support/installing/linked-project.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

test("the guide's Celery worker runs the tasks of Python and of Node.js, and their jobs are done", async ({ skip }) => {
  const python = pathOf('celery')
  if (python === undefined) skip(missing('celery'))
  const [start, tasks, commands, producer] = blocksOf(readPage('docs/guides/celery.md')).map(({ text }) => text.trim())
  await using broker = await BrokerProcess.start({ args: start!.split(' -- ')[1]!.split(' ') })
  const { directory: cwd } = new LinkedProject()
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }))
  writeFileSync(join(cwd, 'tasks.py'), tasks!.replace('127.0.0.1:8000', new URL(broker.httpUrl).host))
  writeFileSync(join(cwd, 'add.mjs'), producer!.replace('gomq://127.0.0.1:9000', broker.url))

  const env = { HOME: cwd, AWS_ENDPOINT_URL: broker.httpUrl, AWS_EC2_METADATA_DISABLED: 'true' }
  let output = ''
  const run = (line: string) => {
    const child = spawn('/bin/sh', ['-c', `exec ${line.replace(/^python3/, python!)}`], { cwd, env, detached: true })
    onTestFinished(() => void (child.exitCode === null && process.kill(-child.pid!, 'SIGKILL')))
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += chunk))
    return once(child, 'close')
  }
  const [enqueue, work] = commands!.split('\n')
  for (const line of [enqueue!, `"${process.execPath}" add.mjs`]) expect(await run(line), output).toEqual([0, null])
  void run(work!)
  for (const name of ['ann', 'bob']) await expect.poll(() => output).toContain(`a mail to ${name}@example.com`)
  await using mq = await connect(broker.url)
  await expect.poll(() => mq.queue('emails').counts()).toMatchObject({ done: 2, queued: 0, inWork: 0 })
})
