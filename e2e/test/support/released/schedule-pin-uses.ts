import { connect as today } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect } from 'vitest'
import type { BrokerProcess } from '../processes/broker-process.js'
import type { HostedBroker } from './hosted-broker.js'
import { HOUR_MS, jobsOf } from './queue-jobs.js'
import { HALVES, leaveHalves } from './queue-uses.js'

const [DECLARED, EDITED] = [{ everyMs: 48 * HOUR_MS }, { everyMs: 24 * HOUR_MS }]

interface LeftSchedulePins {
  readonly writtenAtMs: number
  /** The pin of each half, with its author and its parts. */
  readonly pins: Readonly<Record<string, object>>
}

/**
 * Creates schedules with an operator's pin, and schedules whose job waits for a worker. Then kills the broker.
 * @param connect  from the release that writes the data
 */
export async function leaveSchedulePins(
  broker: BrokerProcess,
  connect: typeof today,
  beforeKill: () => Promise<void>,
): Promise<LeftSchedulePins> {
  const mq = await connect(broker.url)
  const pins: Record<string, object> = {}
  const { writtenAtMs } = await leaveHalves(broker, mq, beforeKill, async (half) => {
    const name = `${half}-pinned`
    await mq.schedule(name, DECLARED, `${half}/notes`, 'declared')
    const answer = await fetch(`${broker.httpUrl}/v1/schedules/edit`, {
      method: 'PUT',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ name, ...EDITED, body: 'edited' }),
    })
    pins[half] = ((await answer.json()) as { pin: object }).pin
    expect(pins[half]).toBeInstanceOf(Object)

    await mq.queue(`${half}/idle`).schedule('hourly', { everyMs: HOUR_MS }, 'hourly')
  })
  return { writtenAtMs, pins }
}

/** Checks that the pins of {@link leaveSchedulePins} hold until they are removed, and that no jobs pile up. */
export async function expectSchedulePins(broker: HostedBroker, left: LeftSchedulePins): Promise<void> {
  await using mq = await today(broker.url)
  const { schedules } = admin(broker.httpUrl)
  const messageOf = async (half: string) => {
    await using notes = await mq.subscribe(`${half}/notes`, { qos: 1 })
    await schedules.run(`${half}-pinned`)
    return (await notes.next()).value!.value
  }
  for (const half of HALVES) {
    const name = `${half}-pinned`
    expect(await schedules.get(name)).toMatchObject({ ...EDITED, pin: left.pins[half] })
    expect(await messageOf(half)).toBe('edited')
    expect(await schedules.unpin(name)).toMatchObject(DECLARED)
    expect(await messageOf(half)).toBe('declared')
  }

  // Each restart finds a run that is due.
  for (const hours of [2, 4]) {
    await broker.restart({ writtenAtMs: left.writtenAtMs + hours * HOUR_MS })
    for (const half of HALVES) {
      const nextRunAt = async () => Number((await mq.queue(`${half}/idle`).schedules.list())[0]!.nextRun)
      await expect.poll(nextRunAt).toBeGreaterThan(left.writtenAtMs + hours * HOUR_MS)
      expect(await jobsOf(mq, `${half}/idle`), `after ${hours} hours`).toMatchObject([{ value: 'hourly' }])
    }
  }
}
