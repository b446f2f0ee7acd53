import { startTestBroker } from '@gomq/broker/testing'
import { connect, type GomqClient, sharedClient, type Transaction } from '@gomq/client'
import { expect, onTestFinished, test } from 'vitest'
import { z } from 'zod'
import { collectWarnings } from '../../support/clients/warnings.js'

const REFUSAL = { code: 'INVALID_ARGUMENT', message: expect.stringMatching(/another cluster.*nothing is stored/) }

async function start(): Promise<{ url: string; mq: GomqClient }> {
  const broker = await startTestBroker()
  const mq = await connect(broker.url)
  onTestFinished(() => mq.close().then(() => broker.stop()))
  return { url: broker.url, mq }
}

function lazy(url: string): GomqClient {
  const mq = sharedClient(url)
  onTestFinished(() => mq.close())
  return mq
}

test.each<[string, (tx: Transaction, of: GomqClient) => unknown]>([
  ['queue', (tx, of) => tx.add(of.queue('emails'), 1)],
  ['group', (tx, of) => tx.add(of.group('mailer'), 'mails', 1)],
  ['typed topic of a job', (tx, of) => tx.add('mailer', of.topic('mails', z.number()), 1)],
  ['typed topic of a message', (tx, of) => tx.publish(of.topic('mails/+', z.number()).at('mails/eu'), 1)],
])("a transaction refuses a %s of another log, and takes one of its own log's other client", async (_, fill) => {
  const [video, mail] = [await start(), await start()]
  const commit = (of: GomqClient) => {
    const tx = video.mq.transaction()
    tx.add(video.mq.queue('clips'), 1)
    fill(tx, of)
    return tx.commit()
  }
  await expect(commit(mail.mq)).rejects.toMatchObject(REFUSAL)
  await using same = await connect(video.url.replace('127.0.0.1', 'localhost'))
  await commit(same)
  expect(await video.mq.queue('clips').counts()).toMatchObject({ queued: 1 })
})

test('clients count that connect after the add, and one that has never connected passes', async () => {
  const [video, mail] = [await start(), await start()]
  const emails = lazy(mail.url).queue('emails')
  const [early, late] = [video.mq.transaction(), video.mq.transaction()]
  for (const tx of [early, late]) tx.add(emails, 1)
  await early.commit()
  await emails.counts()
  await expect(late.commit()).rejects.toMatchObject(REFUSAL)
  const unconnected = lazy(video.url).transaction()
  unconnected.add(emails, 1)
  await expect(unconnected.commit()).rejects.toMatchObject(REFUSAL)
})

test('a job runs again when its suspension is refused for a child in another log', async () => {
  const [video, mail] = [await start(), await start()]
  const clips = video.mq.queue('clips', { retry: { delaysMs: [0] } })
  const failures: unknown[] = []
  const worker = clips.work(async (job) => {
    if (job.attempt > 1) return 'again'
    const tx = video.mq.transaction()
    return tx.suspend(job, { after: [tx.add(mail.mq.queue('emails'), 1)] }).commit()
  })
  worker.on('failed', ({ error }) => void failures.push(error))
  expect(await (await clips.add(1)).result()).toBe('again')
  expect(failures).toContainEqual(expect.objectContaining(REFUSAL))
})

test('a job that is named at the wrong broker gets a hint, and group.add warns of a foreign topic', async () => {
  const [video, mail] = [await start(), await start()]
  const email = await mail.mq.queue('emails').add(1)
  const hint = { code: 'NO_SUCH_JOB', message: expect.stringContaining('another cluster') }
  await expect(video.mq.queue('clips').add(1, { after: [email] })).rejects.toMatchObject(hint)
  await expect(video.mq.queue('emails').job(email.id).status()).rejects.toMatchObject(hint)
  const warnings = collectWarnings()
  await video.mq.group('mailer').add(mail.mq.topic('mails', z.number()), 1)
  expect(warnings).toContainEqual(expect.stringContaining('"mails" belongs to a client of another cluster'))
})

test("a queue object among the children of a suspension is refused, and a name means the job's cluster", async () => {
  const [video, mail] = [await start(), await start()]
  const clips = video.mq.queue('clips')
  const children = [{ queue: mail.mq.queue('emails') as never, value: 1 }]
  clips.work(async (job) => (async () => job.suspend({ children }))().catch(String))
  expect(await (await clips.add(1)).result()).toMatch(/children\[0\]\.queue is .*a queue of this job's cluster/)
})

test('a queue that is named at the wrong broker gets a hint', async () => {
  const { mq } = await start()
  await expect(mq.queue('emails').unpin()).rejects.toThrow('a queue of another cluster is not known here')
})
