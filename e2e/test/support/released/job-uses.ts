import { readdirSync } from 'node:fs'
import { type GomqClient, type GroupMessage, type JobOptions, connect as today } from '@gomq/client'
import { expect, vi } from 'vitest'
import type { BrokerProcess } from '../processes/broker-process.js'
import type { HostedBroker } from './hosted-broker.js'
import { post } from './http-worker.js'

const HOUR_MS = 3_600_000
const KEPT = { keepMs: 24 * HOUR_MS }
/** The first half is in a snapshot, and the second in the log behind it. */
const HALVES = ['early', 'late'] as const

/** The jobs of each half, with the state in which they are left. Each has a group and a topic of its own name. */
const STATES = {
  queued: 'queued',
  delayed: 'delayed',
  parent: 'blocked',
  running: 'inWork',
  leased: 'inWork',
  failed: 'retrying',
  postponed: 'delayed',
  done: 'done',
  dead: 'dead',
  cancelled: 'cancelled',
} as const
type Kind = keyof typeof STATES
const KINDS = Object.keys(STATES) as Kind[]

/** The state that {@link leaveJobs} created. */
export interface LeftJobs {
  /** Wall-clock time of the broker that wrote the data. */
  readonly writtenAtMs: number
  /** By the name of the job's group. */
  readonly ids: Readonly<Record<string, string>>
  /** Of the jobs that were taken over HTTP, by half. */
  readonly receipts: Readonly<Record<string, string>>
}

/**
 * Creates what came with feature level 4: tenants, and jobs in every state. Then kills the broker.
 * @param connect     from the release that writes the data
 * @param beforeKill  runs while the workers still hold their jobs
 */
export async function leaveJobs(
  broker: BrokerProcess,
  connect: typeof today,
  beforeKill?: () => Promise<void>,
): Promise<LeftJobs> {
  const mq = await connect(broker.url)
  const ids: Record<string, string> = {}
  const receipts: Record<string, string> = {}
  for (const half of HALVES) {
    const add = async (kind: Kind, options: JobOptions = {}) => {
      const name = `${half}-${kind}`
      const job = await mq.group(name).add(name, name, { ...KEPT, unique: 'one', ...options })
      ids[name] = job.id
      return job
    }
    const work = async (kind: Kind, handler: (message: GroupMessage) => unknown) => {
      const group = `${half}-${kind}`
      const worker = mq.worker(group, { group, retry: { delaysMs: [HOUR_MS] } }, handler)
      await worker.ready
      const job = await add(kind)
      await expect.poll(() => job.status()).toMatchObject({ state: STATES[kind] })
      if (kind !== 'running') await worker.close()
      return job
    }
    const queued = await add('queued')
    await add('delayed', { delayMs: HOUR_MS })
    await (await add('cancelled')).cancel()
    await work('running', () => new Promise(() => {}))
    await work('failed', () => Promise.reject(Object.assign(new Error('busy'), { stack: 'at dial' })))
    await work('postponed', (message) => message.postpone(HOUR_MS))
    await work('dead', (message) => message.fail('no such customer'))
    await add('parent', { after: [await work('done', () => ({ pages: 3 })), queued] })
    const name = `${half}-leased`
    await (await mq.subscribe(name, { group: name })).close()
    await add('leased')
    receipts[half] = (await post(broker, 'take', { name, leaseMs: HOUR_MS, waitMs: 20_000 }))[0]!.receipt
    await leaveTenants(mq, `${half}-tenants`)
    if (half === 'late') break
    await mq.publish('padding', '.'.repeat(100_000))
    await vi.waitFor(
      () => expect(readdirSync(broker.dataDirectory, { recursive: true }).join()).toMatch(/snapshot.*\d/),
      20_000,
    )
  }
  await beforeKill?.()
  const left = { writtenAtMs: Date.now(), ids, receipts }
  await broker.kill()
  await mq.close({ timeoutMs: 1 }).catch(() => {})
  return left
}

/** Leaves a tenant that an operator has paused, one that a handler has paused, and one that is done. */
async function leaveTenants(mq: GomqClient, group: string): Promise<void> {
  const messages = await mq.subscribe(group, { group, tenants: { by: 'key', inWorkMax: 1 } })
  await mq.group(group).setTenant('stopped', { isPaused: true, inWorkMax: 5 })
  for (const n of [1, 2]) for (const key of ['stopped', 'resting', 'free']) await mq.publish(group, key + n, { key })
  for (let i = 0; i < 3; i++) {
    const message = (await messages.next()).value!
    await (message.tenant === 'free' ? message.ack() : message.postpone(HOUR_MS, { wholeTenant: true }))
  }
  await messages.close()
}

/**
 * Checks that a broker, started soon after the data was written, has the jobs and tenants that
 * {@link leaveJobs} created. Then restarts it three hours later, and checks that each of them goes on.
 */
export async function expectJobs(broker: HostedBroker, left: LeftJobs): Promise<void> {
  await using mq = await today(broker.url)
  const jobOf = (name: string) => mq.group(name).job(left.ids[name]!)
  for (const half of HALVES) {
    for (const kind of KINDS) {
      const name = `${half}-${kind}`
      const { id, state } = await mq.group(name).find('one').status()
      expect(id, name).toBe(left.ids[name])
      // The worker of the running job is gone, and its lease may have run out.
      expect(kind === 'running' ? ['inWork', 'queued', 'retrying'] : [STATES[kind]], name).toContain(state)
    }
    const again = await mq.group(`${half}-queued`).add(`${half}-queued`, 'again', { unique: 'one' })
    expect(again).toMatchObject({ isDuplicate: true, id: left.ids[`${half}-queued`] })
    const tenants = await mq.group(`${half}-tenants`).tenants()
    expect(tenants.map(({ name, waitsFor }) => `${name} ${waitsFor}`).sort()).toEqual([
      'resting pause',
      'stopped pause',
    ])
  }
  // One worker over HTTP still answers. The lease of the other runs out.
  const items = [{ receipt: left.receipts['late'], outcome: 'done', result: 'over HTTP' }]
  expect(await post(broker, 'settle', { items })).toMatchObject([{ ok: true }])

  await broker.pass()
  await broker.restart({ writtenAtMs: left.writtenAtMs + 3 * HOUR_MS })
  // After a restore, a group waits for unknown workers as long as its `ackTimeoutMs`.
  await broker.pass(60_000)
  const runs: string[] = []
  const tenantRuns: string[] = []
  for (const half of HALVES) {
    for (const kind of KINDS)
      mq.worker(`${half}-${kind}`, { group: `${half}-${kind}` }, async (message) => {
        runs.push(message.text)
        if (kind !== 'parent') return `attempt ${message.attempt}`
        const results = []
        for await (const { result } of message.results()) results.push(result)
        return results
      })
    const group = `${half}-tenants`
    mq.worker(group, { group }, ({ text }) => void tenantRuns.push(text))
  }
  for (const half of HALVES) {
    const ends = KINDS.map(async (kind) => [kind, await jobOf(`${half}-${kind}`).result().catch(endOf)])
    expect(Object.fromEntries(await Promise.all(ends)), half).toEqual({
      queued: 'attempt 1',
      delayed: 'attempt 1',
      parent: [{ pages: 3 }, 'attempt 1'],
      running: expect.stringMatching(/^attempt [12]$/),
      leased: half === 'late' ? 'over HTTP' : 'attempt 2',
      failed: 'attempt 2',
      postponed: 'attempt 1',
      done: { pages: 3 },
      dead: 'JOB_DEAD no such customer',
      cancelled: 'JOB_CANCELLED',
    })
  }
  const isEnded = (name: string) => /-(done|dead|cancelled)|late-leased/.test(name)
  const open = Object.keys(left.ids).filter((name) => !isEnded(name))
  expect(runs.sort(), 'each open job runs once').toEqual(open.sort())
  const twice = (...texts: string[]) => texts.flatMap((text) => [text, text])
  await expect.poll(() => tenantRuns.toSorted()).toEqual(twice('resting1', 'resting2'))
  for (const half of HALVES) await mq.group(`${half}-tenants`).setTenant('stopped', { isPaused: false })
  await expect.poll(() => tenantRuns.toSorted()).toEqual(twice('resting1', 'resting2', 'stopped1', 'stopped2'))
}

function endOf({ code, cause }: { code: string; cause?: Error }): string {
  return code === 'JOB_DEAD' ? `${code} ${cause?.message}` : code
}
