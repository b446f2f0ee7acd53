import { randomUUID } from 'node:crypto'
import * as today from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { TESTED } from '../../releases/versions.js'
import { BrokerProcess } from '../support/processes/broker-process.js'
import { expectAsReleased } from '../support/released/accepted-differences.js'
import { CARELESS_CALLS } from '../support/released/careless-calls.js'
import { CLIENT_USES, type ClientModule } from '../support/released/client-uses.js'
import { levelOf, Release } from '../support/released/release.js'

/** Runs one use case with the client of one release and the broker of another. */
async function use(name: string, client: ClientModule, broker: BrokerProcess): Promise<unknown> {
  const open: today.GomqClient[] = []
  const connect = async (options?: today.ConnectOptions) => {
    const mq = await client.connect(broker.url, options)
    open.push(mq)
    return mq
  }
  try {
    return await CLIENT_USES[name]!(client, connect)
  } finally {
    await Promise.all(open.map((mq) => mq.close()))
  }
}

/** The outcome of every careless call: its result, or the code of its error. */
async function outcomes(client: ClientModule, { url }: BrokerProcess): Promise<Record<string, unknown>> {
  const mq = await client.connect(url)
  const found: Record<string, unknown> = {}
  for (const [i, [name, call]] of Object.entries(CARELESS_CALLS).entries())
    found[name] = await call(mq, `careless/${i}`, client, url).catch(({ code }) => ({
      refused: code,
      isOfInput: code === undefined || code === 'INVALID_ARGUMENT',
    }))
  await mq.close()
  return found
}

/** Starts a service and an audit group. A request names the one that fails. The service replies after the audit. */
async function auditedService(mq: today.GomqClient, caller: today.GomqClient, topic: string) {
  const runs: unknown[] = []
  const options = (group: string) => ({ group: `${topic}-${group}`, retry: { delaysMs: [0] } })
  const audit = mq.worker(topic, options('audit'), ({ value }) => {
    if (value === 'audit') throw new Error('no disk')
  })
  const audited = new Promise((resolve) => audit.on('dead', resolve))
  const service = mq.worker(topic, options('service'), async (request) => {
    runs.push(request.value)
    if (request.value === 'service') throw new Error('no receipt')
    await audited
    await request.reply('charged')
  })
  const dead = new Promise((resolve) => service.on('dead', resolve))
  await Promise.all([audit.ready, service.ready])
  const ask = (failing: string, signal = new AbortController().signal) =>
    caller.request(topic, failing, { failFast: true, signal }).then(
      ({ value }) => value,
      ({ code }) => code,
    )
  return { runs, ask, dead }
}

/**
 * Release 0.1.0 rejects a publish with such a timeout when it next checks the clock. Whether the broker has answered by
 * then depends on the speed of the machine, so there is no fixed outcome to compare with.
 */
const BY_CHANCE: ReadonlySet<string> = new Set(['0.1.0 publish: timeoutMs: NaN', '0.1.0 publish: timeoutMs: 0'])

describe.each(TESTED)('release %s', (version) => {
  let release: Release
  let released: ClientModule
  /** Each pair of versions has its own broker, because a use case can use its topics only once. */
  const brokers: BrokerProcess[] = []
  beforeAll(async () => {
    release = new Release(version)
    released = await release.client()
    for (const main of [release.broker, release.broker, undefined])
      brokers.push(await BrokerProcess.start(main === undefined ? {} : { main }))
  })
  afterAll(async () => {
    for (const broker of brokers) await broker[Symbol.asyncDispose]()
    release[Symbol.dispose]()
  })

  test.each(Object.keys(CLIENT_USES))(
    '%s has the same result with its client, with its broker, and with both',
    async (name) => {
      const [itsOwn, itsOwnToo, ours] = brokers as [BrokerProcess, BrokerProcess, BrokerProcess]
      const expected = await use(name, released, itsOwn)
      expect(await use(name, released, ours), 'its client, and the broker of today').toEqual(expected)
      expect(await use(name, today, itsOwnToo), 'the client of today, and its broker').toEqual(expected)
    },
  )

  if (levelOf(version) < 3)
    test('the current client does not send its broker a delay, an id or a schedule, which that broker would ignore', async () => {
      const mq = await today.connect(brokers[1]!.url)
      const refused = { code: 'UNSUPPORTED_FEATURE' }
      await expect(mq.publish('later', 'x', { delayMs: 100 })).rejects.toMatchObject(refused)
      await expect(mq.publishAll('later', ['x'], { deliverAt: new Date(0) })).rejects.toMatchObject(refused)
      expect(() => mq.transaction().publish('later', 'x', { delayMs: 100 })).toThrow(expect.objectContaining(refused))
      await expect(mq.publish('later', 'x', { dedupeId: 'a' })).rejects.toMatchObject(refused)
      await expect(mq.schedule('s', { everyMs: 1000 }, 'later', 'x')).rejects.toMatchObject(refused)
      const stored = await mq.subscribe('later', { from: 'earliest', untilEnd: true })
      for await (const { text } of stored) expect.fail(`${text} was stored`)
      await mq.close()
    })

  if (levelOf(version) < 4)
    test('the current client says that its broker has no jobs', async () => {
      await using mq = await today.connect(brokers[1]!.url)
      const refused = { code: 'UNSUPPORTED_FEATURE', message: expect.stringContaining('no jobs') }
      await expect(mq.group('g').add('jobs', 'x')).rejects.toMatchObject(refused)
      await expect(mq.group('g').job('0'.repeat(24)).result()).rejects.toMatchObject(refused)
    })

  if (levelOf(version) < 4)
    test('the current client says that its broker is too old for each later feature', async () => {
      const { url, httpUrl } = brokers[1]!
      await using mq = await today.connect(url)
      const { groups, policies, topics, messages, jobs } = admin(httpUrl)
      const settings = [{ mqttErrors: 'retry' }, { rate: { count: 1, perMs: 1 } }, { tenants: { by: 'key' } }] as const
      const calls: (() => Promise<unknown>)[] = [
        ...settings.map((setting) => () => mq.subscribe('a', { group: 'g', ...setting })),
        ...settings.map((setting) => () => groups.set('g', { filters: ['a'], ...setting })),
        () => mq.group('g').tenants(),
        () => mq.schedule('s', { cron: '*/5 * * * * *' }, 'a', 'x'),
        () => policies.set('a', { keepAckedMs: 1000 }),
        () => messages.erase({ filter: 'a', key: 'k' }),
        () => topics.tree().next(),
        () => jobs.add({ group: 'g', topic: 'a', body: 'x' }),
      ]
      for (const call of calls) await expect(call(), `${call}`).rejects.toMatchObject({ code: 'UNSUPPORTED_FEATURE' })
      const mistake = { code: 'INVALID_ARGUMENT' }
      await expect(policies.set('a', { maxCount: -1 })).rejects.toMatchObject(mistake)
      await expect(admin(`${httpUrl}/elsewhere`).policies.list().next()).rejects.toMatchObject(mistake)
    })

  if (levelOf(version) === 6)
    test('the current client says that its broker has no events of queues', async () => {
      await using mq = await today.connect(brokers[1]!.url)
      const queue = mq.queue('told', { events: true })
      const set = () => admin(brokers[1]!.httpUrl).groups.set('$queues/told', { events: true })
      for (const call of [() => queue.add(1), () => queue.work(() => {}).ready, () => queue.events(), set])
        await expect(call(), `${call}`).rejects.toMatchObject({ code: 'UNSUPPORTED_FEATURE' })
    })

  if (version === '0.9.0')
    test('its broker is too old for the output of jobs', async () => {
      await using mq = await today.connect(brokers[1]!.url)
      const queue = mq.queue('written', { maxAttempts: 1 })
      queue.work((own) => own.write('a')).on('dead', () => {})
      const job = await queue.add(1)
      await expect(job.output().next()).rejects.toThrow('keeps no output')
      await expect(job.result()).rejects.toThrow('keeps no output')
    })

  if (levelOf(version) === 10) {
    const rate = { count: 1_000, perMs: 86_400_000, burst: 1_000, costPerJob: 10 }

    test('its broker is too old for cost', async () => {
      await using mq = await today.connect(brokers[1]!.url)
      const [queue, plain] = [mq.queue('costly', { rate }), mq.queue('charged', { maxAttempts: 1, tenants: true })]
      plain.work((own) => own.charge(1)).on('dead', () => {})
      await expect((await plain.add(1)).result()).rejects.toThrow('has no costPerJob and no charge')
      const set = () => admin(brokers[1]!.httpUrl).groups.set('$queues/costly', { rate })
      for (const call of [
        () => queue.add(1),
        () => queue.work(() => {}).ready,
        () => plain.setTenant('a', { rate }),
        set,
      ])
        await expect(call(), `${call}`).rejects.toMatchObject({ code: 'UNSUPPORTED_FEATURE' })
    })

    test('its worker pays the cost per job, and its client sees a rate of jobs', async () => {
      await using mq = await today.connect(brokers[2]!.url)
      await using old = (await released.connect(brokers[2]!.url)) as today.GomqClient
      const queue = mq.queue('costly', { tenants: { rate } })
      const job = await queue.add(1, { tenant: 'a' })
      old.queue('costly').work(() => {})
      await job.result()
      expect(await queue.tenants()).toMatchObject([{ rate, used: 10 }])
      expect((await old.queue('costly').tenants())[0]!.rate).toEqual({ count: 100, perMs: rate.perMs, burst: 100 })
    })
  }

  if (levelOf(version) >= 10)
    test.for(['its', 'the current'])('its client and the current one share output on %s broker', async (which) => {
      const { url } = brokers[which === 'its' ? 1 : 2]!
      await using mq = await today.connect(url)
      await using old = (await released.connect(url)) as today.GomqClient
      for (const [i, [writer, reader]] of [
        [mq, old],
        [old, mq],
      ].entries()) {
        const job = await reader!.queue(`streamed-${i}`).add(1)
        writer!.queue(`streamed-${i}`).work(async (own) => {
          await own.write('a')
          for await (const _ of job.output()) break
          await own.write('b')
        })
        const items = []
        for await (const item of job.output()) items.push(item)
        expect(items).toMatchObject([{ value: 'a' }, { value: 'b' }])
      }
    })

  if (version === '0.9.0')
    test('its broker is too old to suspend or complete a job', async () => {
      await using mq = await today.connect(brokers[1]!.url)
      const queue = mq.queue('suspended', { maxAttempts: 1 })
      const job = await queue.add(1)
      await expect(job.complete()).rejects.toThrow('cannot suspend or complete')
      queue.work((own) => own.suspend({ after: [] })).on('dead', () => {})
      await expect(job.result()).rejects.toThrow('cannot suspend or complete')
    })

  if (levelOf(version) >= 9)
    test.each([
      ['its requester', 'its own', 'ours'],
      ['its workers', 'ours', 'its own'],
      ['its requester and workers', 'its own', 'its own'],
    ] as const)('failFast runs a service once, and a bystander cannot fail it, with %s', async (name, ...clients) => {
      const [requester, responder] = clients.map((client) => (client === 'ours' ? today : released))
      await using caller = await requester!.connect(brokers[2]!.url, { requestTimeoutMs: 60_000 })
      await using mq = await responder!.connect(brokers[2]!.url)
      const { runs, ask } = await auditedService(mq, caller, name.replaceAll(' ', '-'))
      expect(await ask('audit')).toBe('charged')
      expect(await ask('service')).toBe('RESPONDER_FAILED')
      expect(runs).toEqual(['audit', 'service'])
    })

  if (version === '0.10.0')
    test('its broker holds back no error, so failFast waits for its timeout, but runs a service once', async () => {
      await using mq = await today.connect(brokers[1]!.url, { requestTimeoutMs: 60_000 })
      const { runs, ask, dead } = await auditedService(mq, mq, 'charge')
      expect(await ask('audit')).toBe('charged')
      const abort = new AbortController()
      const asked = ask('service', abort.signal)
      await dead
      abort.abort()
      expect(await asked).toBe('ABORTED')
      expect(runs).toEqual(['audit', 'service'])
    })

  if (version === '0.8.0')
    test('its broker is too old for checkpoints, and its worker runs a job that has one', async () => {
      await using mq = await today.connect(brokers[1]!.url)
      mq.queue('long').work((job) => job.saveCheckpoint(2).catch(({ message }) => message))
      expect(await (await mq.queue('long').add(1)).result()).toMatch('has no checkpoints')

      await using broker = await BrokerProcess.start()
      await using ours = await today.connect(broker.url)
      const job = await ours.queue('long').add(1)
      const worker = ours.queue('long').work((own) => {
        void worker.close()
        return own.saveCheckpoint(2)
      })
      await worker.done
      await using old = await released.connect(broker.url)
      old.queue('long').work(({ value }) => value)
      expect(await job.result()).toBe(1)
    })

  if (version === '0.6.0')
    test('its broker is too old for quotas and saves, and its worker gets a saved value under a quota', async () => {
      const rate = { count: 9, perMs: 31 * 86_400_000, burst: 9 }
      await using mq = await today.connect(brokers[1]!.url)
      const [queue, limited] = [mq.queue('saves', { tenants: true }), mq.queue('quota', { rate })]
      const calls: (() => Promise<unknown>)[] = [
        () => queue.set({ maxAttempts: 1 }),
        () => queue.workers(),
        () => queue.delete(),
        () => queue.setTenant('acme', { rate }),
        () => limited.add(1),
        () => limited.pause(),
        () => limited.work(() => undefined).ready,
        () => admin(mq).groups.set('$queues/quota', { rate }),
      ]
      for (const call of calls) await expect(call(), `${call}`).rejects.toMatchObject({ code: 'UNSUPPORTED_FEATURE' })
      queue.work((job) => job.update({ value: 2 }).catch(({ code }) => code))
      expect(await (await queue.add(1)).result()).toBe('UNSUPPORTED_FEATURE')

      await using broker = await BrokerProcess.start()
      await using ours = await today.connect(broker.url)
      const job = await ours.queue('quota').add(1)
      const worker = ours.queue('quota', { rate }).work((own) => own.update({ value: 2 }).then(() => own.fail()))
      await expect(job.result()).rejects.toMatchObject({ code: 'JOB_DEAD' })
      await worker.close()
      await job.retry()
      await using old = await released.connect(broker.url)
      old.queue('quota', { maxAttempts: 2 }).work(({ value }) => value)
      expect(await job.result()).toBe(2)
    })

  if (version === '0.3.0')
    test.each([
      ...[10, true, 'nightly', [1], { euros: 5 }, () => 1].flatMap((value) =>
        ['batch', 'rate', 'tenants', 'mqttErrors'].map((name) => [name, value] as const),
      ),
      ['parseJson', JSON.parse] as const,
    ])('a worker with a field of its own, %s: %o, gets what it got then', async (name, value) => {
      const outcomes = [released, today].map(async (client) => {
        await using mq = await client.connect(brokers[2]!.url)
        const group = `own-${randomUUID()}`
        await mq.publish(group, '"text"', { headers: { 'content-type': 'application/json' } })
        return await new Promise((resolve, reject) => {
          const worker = mq.worker(group, { group, from: 'earliest', [name]: value }, ({ value }) => resolve(value))
          worker.done.catch(reject)
        })
      })
      expect(await Promise.all(outcomes)).toEqual(['"text"', '"text"'])
    })

  if (levelOf(version) >= 2)
    test('its client finishes a job, with a result if it knows jobs', async () => {
      await using mq = await today.connect(brokers[2]!.url)
      await using old = await released.connect(brokers[2]!.url)
      const job = await mq.group('old-hands').add('old-hands', 'x')
      old.worker('old-hands', { group: 'old-hands' }, () => 7)
      expect(await job.result()).toBe(levelOf(version) < 4 ? undefined : 7)
    })

  test('careless calls have the same results as before', async () => {
    const [itsOwn, , ours] = brokers as [BrokerProcess, BrokerProcess, BrokerProcess]
    const [expected, actual] = await Promise.all([outcomes(released, itsOwn), outcomes(today, ours)])
    for (const name of Object.keys(CARELESS_CALLS))
      if (!BY_CHANCE.has(`${version} ${name}`)) expectAsReleased(version, name, expected[name], actual[name])
  })
})
