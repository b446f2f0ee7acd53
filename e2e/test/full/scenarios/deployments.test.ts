import { once } from 'node:events'
import { expect, onTestFinished } from 'vitest'
import { gate } from '../../support/clients/job-world.js'
import { backlog, endings } from '../../support/scenarios/loads.js'
import { program } from '../../support/scenarios/program.js'
import type { Stage } from '../../support/scenarios/stage.js'

const NUMBERS = backlog(20).map(({ value }) => value)

program('a deployment in the middle of a backlog sends each mail once', async ({ queue, connect }) => {
  const mails = queue<number>('mails')
  const sent: number[] = []
  const slowServer = gate()
  const send = async ({ value }: { value: number }) => {
    sent.push(value)
    if (value === 5) await slowServer.opened
  }
  await mails.addAll(backlog(20))
  const old = await connect()
  const oldWorker = old.queue<number>(mails.name).work(send)
  await expect.poll(() => sent).toContain(5)

  const closed = oldWorker.close().then(() => old.close())
  mails.work(send)
  slowServer.open()
  await closed
  expect(await endings(mails)).toEqual({ done: 20, dead: 0 })
  expect(sent.toSorted((a, b) => a - b)).toEqual(NUMBERS)
})

program('a long job outlasts more deployments than it has attempts, and repeats no step', async ({ queue }) => {
  const payouts = queue('payouts')
  const paid: number[] = []
  await payouts.add('january')

  for (const deployment of NUMBERS) {
    const saved = gate()
    const worker = payouts.work(async (job) => {
      const row = Number(job.checkpoint ?? 0)
      paid.push(row)
      await job.saveCheckpoint(row + 1)
      saved.open()
      if (row < NUMBERS.length - 1) await once(job.signal, 'abort')
      job.signal.throwIfAborted()
    })
    await saved.opened
    await worker.close(deployment < NUMBERS.length - 1 ? { timeoutMs: 0 } : {})
    expect((await payouts.counts()).dead, 'dead jobs').toBe(0)
  }
  expect(await endings(payouts)).toEqual({ done: 1, dead: 0 })
  expect(paid).toEqual(NUMBERS)
})

program('the next worker finishes the jobs of a killed one, and repeats none that is done', async (stage) => {
  const thumbnails = stage.queue<number>('thumbnails')
  await thumbnails.addAll(backlog(20))
  const first = stage.startNode(`mq.queue('${thumbnails.name}').work(async (job) => {
    if (job.value === 5) await new Promise(() => console.log('out of memory'))
  })`)
  await expect.poll(() => first.stdout).toContain('out of memory')
  await expect.poll(() => thumbnails.counts()).toMatchObject({ done: 5 })

  first.kill('SIGKILL')
  const made: number[] = []
  thumbnails.work((job) => void made.push(job.value))
  expect(await endings(thumbnails)).toEqual({ done: 20, dead: 0 })
  expect(made.toSorted((a, b) => a - b)).toEqual(NUMBERS.slice(5))
})

program('a restart of the broker repeats no job, and loses none', { ownBroker: {} }, async ({ broker, queue }) => {
  const mails = queue<number>('mails')
  const sent: number[] = []
  const slowServer = gate()
  mails.work(async ({ value }) => {
    sent.push(value)
    if (value === 5) await slowServer.opened
  })
  await mails.addAll(backlog(19))
  await expect.poll(() => sent).toContain(5)

  await broker.stop()
  const addedMeanwhile = mails.add(19)
  slowServer.open()
  await Promise.all([broker.restart(), addedMeanwhile])
  expect(await endings(mails)).toEqual({ done: 20, dead: 0 })
  expect(sent.toSorted((a, b) => a - b)).toEqual(NUMBERS)
})

program('a request with failFast charges a card once although its worker is killed', async ({ mq, startNode }) => {
  const first = startNode(`
    await mq.worker('charge', { group: 'billing' }, () => new Promise(() => console.log('charged'))).ready
    console.log('ready')`)
  await expect.poll(() => first.stdout).toContain('ready')
  const request = mq.request('charge', 'ann', { failFast: true })
  await expect.poll(() => first.stdout).toContain('charged')

  const chargedBySecond: unknown[] = []
  await mq.worker('charge', { group: 'billing' }, (each) => {
    chargedBySecond.push(each.value)
    return each.reply('paid')
  }).ready
  first.kill('SIGKILL')

  await expect(request).rejects.toMatchObject({ code: 'RESPONDER_FAILED' })
  await mq.request('charge', 'bob', { failFast: true })
  expect(chargedBySecond).toEqual(['bob'])
})

/** Asks a Hono server, which runs `onStop` in the middle of the answer. Returns all events of the answer. */
async function askStoppingServer({ queue, startNode }: Stage, method: string, onStop: string): Promise<string> {
  const answers = queue('answers')
  const stopping = gate()
  onTestFinished(() => stopping.open())
  answers.work(async (job) => {
    await job.write('first')
    await stopping.opened
    await job.write('last')
  })
  const server = startNode(`import { serve } from '@hono/node-server'
    const answer = async (request) => (await mq.queue('${answers.name}').add('')).serveOutput(request)
    const server = serve({ fetch: answer, port: 0, hostname: '127.0.0.1' }, ({ port }) => console.log(String(port)))
    process.once('SIGTERM', async () => {
      ${onStop}
      server.close(() => process.exit(0))
      console.log('stopping')
    })`)
  await expect.poll(() => server.stdout).toContain('\n')
  const { body } = await fetch(`http://127.0.0.1:${server.stdout.trim()}/`, { method })
  let events = ''
  const reading = body!.pipeTo(new WritableStream({ write: (bytes) => void (events += Buffer.from(bytes)) }))
  await expect.poll(() => events).toContain('"first"')
  server.kill('SIGTERM')
  await expect.poll(() => server.stdout).toContain('stopping')
  stopping.open()
  await reading
  expect(await server.exitCode).toBe(0)
  return events
}

program('a server that stops finishes its answer to a POST, which no page can resume', async (stage) => {
  expect(await askStoppingServer(stage, 'POST', '')).toMatch(/"last"\n\nevent: finished/)
})

program('a server that closes its client at SIGTERM tells its readers to resume', async (stage) => {
  expect(await askStoppingServer(stage, 'GET', 'await mq.close()')).toMatch(/event: end\n.*"retriable":true/)
})
