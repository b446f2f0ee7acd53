import { spawn } from 'node:child_process'
import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { missing, pathOf } from '@gomq/test-support/node'
import { expect, onTestFinished, test } from 'vitest'
import { SQS_ARGS, sqsClient } from '../../support/clients/sqs.js'
import { blocksOf } from '../../support/installing/doc-blocks.js'
import { readPage } from '../../support/installing/doc-pages.js'
import { LinkedProject } from '../../support/installing/linked-project.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { nginxMissing, startNginx } from '../../support/processes/nginx-process.js'

/** Enqueues a job for the guide's worker, and prints its answer. */
const PRODUCER = `
import { connect } from 'gomq'
import { z } from 'zod'

const mq = await connect('gomq://127.0.0.1:9000')
const images = mq.queue('shop/images', { kinds: { resize: z.object({ file: z.string(), width: z.number() }) } })
const reports = mq.queue('shop/reports', { kinds: { resized: z.object({ file: z.string() }) } })

await reports.work({ resized: (job) => console.log(job.value.file, 'is ready') })
await images.add({ file: 'cat.png', width: 200 }, { kind: 'resize' })
`

const blockOf = (page: string, word: string) => blocksOf(readPage(page)).find(({ text }) => text.includes(word))!.text

test("the guide's typed job goes to Python and back, signed by a team behind the manual's nginx", async ({ skip }) => {
  const lacking = missing('celery') ?? nginxMissing
  skip(lacking !== undefined, lacking)
  await using broker = await BrokerProcess.start({ args: SQS_ARGS })
  const [password, own] = ['a password for tests', ['shop/#']]
  await admin(broker.url).users.add('root', { password, administer: ['#'] })
  await admin(broker.url, { username: 'root', password }).users.add('shop', { password, publish: own, subscribe: own })
  const login = { username: 'shop', password }
  const key = await admin(broker.url, login).tokens.add('worker', { sqs: true })
  const location = /location[^}]+}/.exec(blockOf('docs/operating/security.md', 'proxy_pass'))![0]
  await using nginx = await startNginx(location.replace('http://127.0.0.1:8000', broker.httpUrl))
  const httpUrl = `${nginx.url}/gomq/`
  const sqs = sqsClient({ httpUrl }, key)
  for (const QueueName of ['shop__images', 'shop__reports'])
    expect((await sqs.createQueue({ QueueName })).QueueUrl).toBe(`${httpUrl}000000000000/${QueueName}`)

  using project = new LinkedProject()
  const env = { HOME: project.directory, AWS_EC2_METADATA_DISABLED: 'true' }
  let output = ''
  const run = (program: string, ...args: string[]) => {
    const child = spawn(program, args, { cwd: project.directory, env })
    onTestFinished(() => void child.kill('SIGKILL'))
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += chunk))
  }
  const js = PRODUCER.replace("'gomq://127.0.0.1:9000'", `'${broker.url}', ${JSON.stringify(login)}`)
  const python = blockOf('docs/guides/other-languages.md', 'boto3')
    .replace('http://127.0.0.1:8000', httpUrl)
    .replace("'any'", `'${key.accessKeyId}'`)
    .replace("'any'", `'${key.token}'`)
  run(process.execPath, '--input-type=module', '-e', js)
  run(pathOf('celery')!, '-c', python)
  await expect.poll(() => output).toContain('200-cat.png is ready')
  await using mq = await connect(broker.url, login)
  await expect.poll(() => mq.queue('shop/images').counts()).toMatchObject({ done: 1 })
})
