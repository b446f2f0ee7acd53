import { performance } from 'node:perf_hooks'
import { setTimeout as sleep } from 'node:timers/promises'
import { connect, type GomqClient, type TenantSettings } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { usageOf } from '../servers/process-usage.js'
import { median, toTenths } from '../statistics.js'
import { BrokerRun } from './broker-run.js'
import { temporaryDirectory } from './data-directory.js'
import { PATIENT } from './fill.js'
import type { Row, StateContext } from './state-context.js'

const VALUE = 'x'.repeat(100)
const PUBLISHED_AT_ONCE = 10_000
const TENANTS = 10_000
const BY_KEY: TenantSettings = { by: 'key' }

/** Runs without and with tenants for each row. */
const PAIRS = 3

/** Jobs of small tenants whose wait is measured, and the time that each job of the large tenant takes. */
const [SMALL_JOBS, JOB_MS] = [200, 5]

/**
 * How long the job of a small tenant waits beside `--entries` jobs of a large one, which keeps ten handlers busy. The
 * time is from the call of `publish` to the start of the handler.
 */
export async function tenantWait(context: StateContext): Promise<Row[]> {
  using directory = temporaryDirectory(context)
  await using broker = await BrokerRun.start(directory.path, { logLevel: 'info' })
  await using mq = await connect(`gomq://${broker.address}`, PATIENT)
  const rows: Row[] = []
  for (const waiting of [context.entries / 100, context.entries]) {
    const group = `beside-${waiting}`
    await admin(mq).groups.set(group, { filters: [group], tenants: BY_KEY })
    // Two tenants, so that the jobs of neither are one range of offsets.
    await fill(mq, group, waiting, (i) => (i % 100 === 99 ? 'medium' : 'large'))
    let handleStart = () => {}
    await using worker = mq.worker([], { group, concurrency: 10 }, ({ tenant }) =>
      tenant?.startsWith('small') ? handleStart() : sleep(JOB_MS),
    )
    await worker.ready
    const waitsMs: number[] = []
    for (let i = 0; i < SMALL_JOBS; i++) {
      const startedMs = performance.now()
      await Promise.all([
        new Promise<void>((done) => (handleStart = done)),
        mq.publish(group, VALUE, { key: `small-${i}` }),
      ])
      waitsMs.push(performance.now() - startedMs)
      context.onProgress(group, i / SMALL_JOBS)
    }
    rows.push({
      'waiting jobs': waiting,
      'median wait ms': toTenths(median(waitsMs)),
      'longest wait ms': toTenths(Math.max(...waitsMs)),
    })
  }
  return rows
}

/**
 * One worker, whose handler does nothing, works off a fifth of `--entries` messages of 10,000 tenants. The same
 * messages go to a group without tenants and to one with them, in turns.
 */
export async function tenantRate(context: StateContext): Promise<Row[]> {
  using directory = temporaryDirectory(context)
  await using broker = await BrokerRun.start(directory.path, { logLevel: 'info' })
  await using mq = await connect(`gomq://${broker.address}`, PATIENT)
  const messages = Math.ceil(context.entries / 5)
  await fill(mq, 'mixed', messages, (i) => `t${i % TENANTS}`)
  await fill(mq, 'tenant by tenant', messages, (i) => `t${Math.floor((i * TENANTS) / messages)}`)
  let groups = 0
  const drain = async (topic: string, concurrency: number, tenants: TenantSettings | false) => {
    const [startedMs, before] = [performance.now(), usageOf([broker.pid])]
    let left = messages
    const group = `g${groups++}`
    const stop = new AbortController()
    const options = { group, from: 'earliest', concurrency, tenants, signal: stop.signal } as const
    await mq.worker(topic, options, () => --left === 0 && stop.abort()).done
    const perSec = (1000 * messages) / (performance.now() - startedMs)
    return { perSec, cpuUs: (1e6 * (usageOf([broker.pid]).cpuSec - before.cpuSec)) / messages }
  }
  const rows: Row[] = []
  for (const topic of ['mixed', 'tenant by tenant'])
    for (const concurrency of [10, 100, 1000]) {
      const pairs = []
      for (let run = 0; run < PAIRS; run++) {
        pairs.push([await drain(topic, concurrency, false), await drain(topic, concurrency, BY_KEY)] as const)
        context.onProgress(`${topic}, ${concurrency}`, run / PAIRS)
      }
      rows.push({
        'order in the log': topic,
        concurrency,
        'without tenants, messages/s': Math.round(median(pairs.map(([plain]) => plain.perSec))),
        'with tenants': Math.round(median(pairs.map(([, fair]) => fair.perSec))),
        ratio: Math.round(100 * median(pairs.map(([plain, fair]) => fair.perSec / plain.perSec))) / 100,
        'broker CPU us each': toTenths(median(pairs.map(([, fair]) => fair.cpuUs))),
      })
    }
  return rows
}

async function fill(mq: GomqClient, topic: string, count: number, keyOf: (index: number) => string): Promise<void> {
  for (let at = 0; at < count; at += PUBLISHED_AT_ONCE) {
    const length = Math.min(count - at, PUBLISHED_AT_ONCE)
    await Promise.all(Array.from({ length }, (_, i) => mq.publish(topic, VALUE, { key: keyOf(at + i) })))
  }
}
