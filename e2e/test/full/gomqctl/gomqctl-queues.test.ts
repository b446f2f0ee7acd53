import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, onTestFinished, test } from 'vitest'
import { GomqctlProcess, gomqctl, gomqctlProcess } from '../../support/clients/gomqctl.js'
import { NO_JOBS } from '../../support/clients/queue-world.js'
import { sharedBroker } from '../../support/processes/shared-broker.js'

const broker = sharedBroker()

async function run(line: string): Promise<{ code: unknown; out: string; err: string }> {
  const { code, stdout, stderr } = await gomqctl(broker, line.split(' '))
  return { code, out: stdout.trim(), err: stderr }
}

const work = (queue: string, script: string, count = 1) =>
  gomqctlProcess(broker, ['work', '--queue', queue, '-n', String(count), '--', 'sh', '-c', script])

test('a program works on a queue, and learns the id and the kind of each job', async () => {
  const { out: id } = await run('jobs add --queue emails --kind welcome --json-value {"to":"ann"}')
  await work('emails', 'echo "$GOMQ_JOB_ID $GOMQ_JOB_KIND $(cat)"')
  expect(JSON.parse((await run(`jobs wait ${id}`)).out)).toBe(`${id} welcome {"to":"ann"}`)
  expect((await run(`jobs show --queue emails ${id}`)).out).toMatch(/of queue emails: done.*value: \{"to":"ann"\}/s)
  const { out: disk } = await run('disk')
  expect(disk).toMatch('$queues/emails\tjobs of queue\temails')
  expect(disk).toMatch(/results of jobs.*gomqctl jobs list --queue emails/)
})

test('an operator runs, lists, retries and removes jobs', async () => {
  const { out: id } = await run('jobs add --queue bills --unique march --max-attempts 1 --delay 1h pay now')
  await run('jobs run --queue bills march')
  await work('bills', 'echo no paper >&2; exit 3')
  const { out: dead } = await run('jobs list --queue bills --state dead,done')
  expect(dead).toMatch(new RegExp(`^${id}\tdead\t\tmarch\t.*\t1\tpay now\t.*no paper`))
  await run(`jobs retry ${id}`)
  await run('jobs add --queue bills other')
  expect((await run('queues')).out).toMatch('bills\t0\t0\t0\t2\t0\t0\t0\t0\t0\topen')
  expect((await run('jobs remove --queue bills')).code).toBe(64)
  expect((await run(`jobs remove ${id}`)).err).toMatch('1 job is removed')
  expect(JSON.parse((await run('jobs remove --queue bills --state queued --json')).out)).toMatchObject({ removed: 1 })
})

test('an operator sets, pauses and deletes a queue, and a misspelt name makes none', async () => {
  const shown = async () => JSON.parse((await run('queues show shop/sms --json')).out)
  await run('queues set shop/sms --max-attempts 3 --keep dead=7d --tenants in-work-max=2')
  await run('queues pause shop/sms')
  expect(await shown()).toMatchObject({ isPaused: true, maxAttempts: 3, tenants: { inWorkMax: 2 } })
  await run('queues resume shop/sms')
  expect(await shown()).toMatchObject({ isPaused: false })
  expect((await run('queues pause shop/smss')).code).toBe(65)
  await run('queues delete shop/sms')
  expect((await run('queues')).out).not.toMatch('shop')
})

test('the list of groups warns of jobs whose group does not exist', async () => {
  await run('jobs add mialer mail hello')
  expect((await run('groups')).err).toMatch('1 job waits for the group mialer, which does not exist')
})

test('the admin client reaches the queue of a program', async () => {
  const mq = await connect(broker.url)
  onTestFinished(() => mq.close())
  const { jobs } = admin(mq)
  const queue = 'thumbs'
  const { id } = await jobs.addToQueue({ queue, body: { n: 1 }, delayMs: '1h' })
  await mq.queue(queue).add({ n: 2 })
  await jobs.runNow(id)
  const values = []
  for await (const { value } of jobs.list({ queue, states: ['queued', 'dead'] })) values.push(value)
  expect(values).toEqual([{ n: 1 }, { n: 2 }])
  await jobs.remove(id)
  expect(await jobs.counts({ queue })).toEqual({ ...NO_JOBS, queued: 1 })
  expect(await jobs.removeAll({ queue, states: ['queued'] })).toMatchObject({ removed: 1 })
})

test('--attempt-timeout limits the program that works on the job', async () => {
  await run('jobs add --queue scans --max-attempts 1 --attempt-timeout 200ms page')
  await work('scans', 'exec sleep 600')
  expect((await run('jobs list --queue scans --state dead')).out).toMatch('within 200 ms')
})

test('`work` leaves a death without a worker to the listener of an application', async () => {
  const mq = await connect(broker.url)
  onTestFinished(() => mq.close())
  const queue = mq.queue('orphans', { maxAttempts: 1, ackTimeoutMs: 2000 })
  const job = await queue.add(1)
  await work('orphans', 'kill -9 $PPID')
  await expect(job.result()).rejects.toMatchObject({ code: 'JOB_DEAD' })
  // It stops listening when its last job begins.
  await queue.addAll([{ value: 2 }, { value: 3 }])
  expect((await work('orphans', 'sleep 0.5', 2)).stderr).not.toContain(job.id)
  const heard = new Promise((resolve) => queue.work(() => {}).on('dead', ({ message }) => resolve(message.jobId)))
  expect(await heard).toBe(job.id)
})

test('an edit with --typed-json keeps the types of a payload, and plain JSON warns that it loses them', async () => {
  const mq = await connect(broker.url)
  onTestFinished(() => mq.close())
  const typed = { at: new Date(0), file: Buffer.of(1, 2) }
  const job = await mq.queue('typed').add({ ...typed, language: 'xx' })
  const input = (await run(`jobs show ${job.id} --typed-json`)).out.replace('xx', 'de')
  await gomqctl(broker, ['jobs', 'update', job.id, '--typed-json', '-'], { input })
  expect((await job.get()).value).toEqual({ ...typed, language: 'de' })
  expect((await run(`jobs show ${job.id} --json`)).err).toContain('dates and bytes')
  expect((await run(`jobs update ${job.id} --json-value {}`)).err).toContain('dates and bytes')
})

test('an operator updates a job, and an export has it once, as it is now', async () => {
  const { out: id } = await run('jobs add --queue mended --kind a old')
  await run(`jobs update ${id} --priority 1`)
  await run(`jobs update ${id} --delay 1h --json-value {"to":"bob"}`)
  expect((await run('jobs counts --queue mended --kind a --since 1h')).out).toMatch('delayed 1\n')
  expect((await run('jobs counts --queue mended --until 1h --wait')).out).toMatch('delayed 0\n')
  expect((await run(`jobs show ${id}`)).out).toMatch('value: {"to":"bob"}')
  await run(`jobs update ${id} newest`)
  const { out } = await run(`log export ${broker.dataDirectory} --live -t mended`)
  expect(JSON.parse(out)).toMatchObject({ value: 'newest', job: { id, state: 'delayed', priority: 1 } })
})

test.for([
  ['its key', false],
  ['its first offset', false],
  ['its last offset', false],
  ['its first offset', true],
  ['its last offset', true],
] as const)('an erasure by %s takes all values and lines of a job; removed before: %s', async ([how, isRemoved]) => {
  await using mq = await connect(broker.url)
  const queue = mq.queue(`erased-${how.length}-${isRemoved}`)
  const job = await queue.add('one', { key: 'ann' })
  const first = await job.status()
  await job.update({ value: 'two', priority: 1 })
  await job.update({ value: 'three', priority: 2 })
  queue.work((own) => own.log(own.value))
  await job.result()
  const { offset } = how === 'its first offset' ? first : await job.status()
  if (isRemoved) await job.remove()
  const { out } = await run(`topics erase ${queue.name} --json ${how === 'its key' ? '--key ann' : offset}`)
  const { messages, copies } = JSON.parse(out)
  // Three messages, two values, and a line.
  expect(messages + copies).toBe(6)
  await expect.poll(() => queue.counts()).toEqual(NO_JOBS)
})

test('a schedule takes its start, end and number of runs from flags', async () => {
  const set = 'schedules set bounded reports x --every 1h'
  const { out } = await run(`${set} --start-at 2035-01-01T00:00:00Z --end-at 2035-02-01T00:00:00Z --max-runs 2 --json`)
  const { nextRunAt, endAt, maxRuns } = JSON.parse(out)
  expect([new Date(nextRunAt), new Date(endAt), maxRuns]).toEqual([new Date('2035-01-01'), new Date('2035-02-01'), 2])
  expect((await run(`${set} --end-at soon`)).err).toMatch('--end-at is "soon"')
})

test('schedules set keeps what it leaves out', async () => {
  await using mq = await connect(broker.url)
  const queue = mq.queue('swept')
  const value = { before: new Date(5), mask: Uint8Array.of(0xff) }
  const options = { kind: 'trials', priority: 3, key: 'ann', headers: { trace: 't' } }
  await queue.schedule('nightly', { cron: '0 2 * * *', timeZone: 'Asia/Tokyo', maxRuns: 9 }, value, options)
  const set = async (options: string) => {
    const { code, out, err } = await run(`schedules set nightly --queue swept ${options} --json`)
    expect(code, err).toBe(0)
    await queue.schedules.run('nightly')
    const [newest] = (await queue.page({ order: 'newest', limit: 1 })).jobs
    return { ...JSON.parse(out), job: await queue.job(newest!.id).get() }
  }
  const job = { ...options, value: { before: new Date(5), mask: expect.objectContaining({ 0: 0xff }) } }
  expect(await set('--cron @daily')).toMatchObject({ cron: '@daily', timeZone: 'Asia/Tokyo', maxRuns: 9, job })
  expect(await set('--kind users -H a=b')).toMatchObject({ job: { ...job, kind: 'users', headers: { a: 'b' } } })
  expect(await set('text')).toMatchObject({ cron: '@daily', job: { kind: 'users', key: 'ann', value: 'text' } })
  expect(await set('-k bo --every 1h --pin')).toMatchObject({ cron: null, job: { key: 'bo', value: 'text' } })
  await set('--max-runs 8')
  const unpinned = JSON.parse((await run('schedules unpin nightly --queue swept --json')).out)
  expect(unpinned).toMatchObject({ cron: '@daily', maxRuns: 8 })
  const replaced = await set('--cron @daily --replace')
  expect([replaced.timeZone, replaced.maxRuns, replaced.job.value]).toEqual(['UTC', undefined, ''])
  expect((await run('schedules set timeless --queue swept')).err).toMatch(/cron.*--every/)
})

test('an operator turns events on, and an export has them only on request', async () => {
  const { out: id } = await run('jobs add --queue told x')
  expect((await run('queues set told --events yes')).code).toBe(64)
  expect(JSON.parse((await run('queues set told --events on --json')).out)).toMatchObject({ events: true })
  await run(`jobs cancel ${id}`)
  expect(await run(`log export --live ${broker.dataDirectory}`)).toMatchObject({
    code: 0,
    out: expect.not.stringContaining('$events'),
  })
  expect((await run(`log export --live ${broker.dataDirectory} -t $events/told`)).out).toMatch(id)
})

test('jobs show prints a checkpoint, and jobs retry can clear it', async () => {
  await using mq = await connect(broker.url)
  const queue = mq.queue('resumed')
  const job = await queue.add(1)
  const worker = queue.work((own) => own.saveCheckpoint({ row: 7 }).then(() => own.fail()))
  await expect(job.result()).rejects.toMatchObject({ code: 'JOB_DEAD' })
  await worker.close()
  expect((await run(`jobs show ${job.id}`)).out).toContain('checkpoint: {"row":7}')
  await run(`jobs retry ${job.id} --clear-checkpoint`)
  expect(await job.get()).not.toHaveProperty('checkpoint')
})

test('jobs output prints what a job has written, and follows it to its end', async () => {
  await using mq = await connect(broker.url)
  const job = await mq.queue('written').add(1)
  expect(await run(`jobs output ${job.id}`)).toMatchObject({ code: 0, out: '' })
  const following = run(`jobs output ${job.id} --follow`)
  const chunks = ['rows', Uint8Array.of(0xc3), Uint8Array.of(0xa9, 0x1b), { n: 2 }]
  mq.queue('written').work((own) => Promise.all([...chunks.map((chunk) => own.write(chunk)), own.fail()]))
  expect(await following).toMatchObject({ code: 65, out: 'rowsé\u001b{"n":2}' })
  expect((await gomqctl(broker, ['jobs', 'output', job.id], { isTerminal: true })).stdout).toContain('rowsé\\u001b{')
})

test('jobs output gives a pipe the exact bytes, and fails if another attempt replaces them', async () => {
  await using mq = await connect(broker.url)
  const queue = mq.queue('exported', { retry: { delaysMs: [1] } })
  const job = await queue.add(1)
  using following = new GomqctlProcess(broker, ['jobs', 'output', job.id, '--follow'])
  queue.work(async (own) => {
    if (own.attempt > 1) return
    for (const chunk of [Uint8Array.of(0xff, 0, 0x1b), '\r\n']) await own.write(chunk)
    await following.printed(({ stdout }) => stdout.endsWith('\n'))
    throw new Error('again')
  })
  expect(await following.finished).toMatchObject({ code: 75, bytes: Buffer.from('ff001b0d0a', 'hex') })
})

test('jobs complete gives a waiting job its result, once', async () => {
  await using mq = await connect(broker.url)
  const job = await mq.queue('approvals').add(1)
  expect((await run(`jobs complete ${job.id} --json-value yes`)).err).toContain('not valid JSON')
  expect((await run(`jobs complete ${job.id} --json-value 9007199254740993`)).err).toContain('would be rounded')
  expect(await run(`jobs complete ${job.id} --json-value [7]`)).toMatchObject({ code: 0 })
  expect((await run(`jobs complete ${job.id} no`)).err).toContain('this one is done')
  expect(await job.result()).toEqual([7])
})
