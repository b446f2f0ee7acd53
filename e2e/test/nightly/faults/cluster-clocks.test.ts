import { setTimeout as delay } from 'node:timers/promises'
import { connect } from '@gomq/client'
import { PacketType } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { rounds } from '../../support/campaign.js'
import { readAll } from '../../support/clients/read-all.js'
import { FrameProxy } from '../../support/faults/frame-proxy.js'
import { type Surviving, survive } from '../../support/loads/survival.js'
import type { BrokerProcess } from '../../support/processes/broker-process.js'
import { nextLeader, statusOf } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'

const HOUR_MS = 3_600_000
const BLOCKED_MS = 8_000
/** For `--import`: SIGUSR2 keeps the event loop busy. */
const BLOCKED_LOOP = `process.on('SIGUSR2', () => {
  const untilMs = performance.now() + ${BLOCKED_MS}
  while (performance.now() < untilMs);
})`
/**
 * For `--import`: the wall clock runs 10% too fast, and SIGUSR2 sets it alternately an hour ahead and an hour behind.
 */
const BAD_CLOCK = `const now = Date.now, startMs = now()
let jumpMs = 0
Date.now = () => startMs + Math.floor((now() - startMs) * 1.1) + jumpMs
process.on('SIGUSR2', () => { jumpMs = jumpMs > 0 ? -${HOUR_MS} : ${HOUR_MS} })`

skipWithoutEtcd()

describe('brokers that stand still', () => {
  test('a leader that is suspended for longer than its lease acknowledges nothing afterwards', async () => {
    await survive('F8 SIGSTOP of the leader for 12 s', { qos: 2 }, async (surviving) => {
      for (let round = 0; round < rounds(50); round++)
        await sleepAndAckNothing(surviving, {
          forMs: 12_000,
          begin: (leader) => void process.kill(leader.pid, 'SIGSTOP'),
          end: (leader) => void process.kill(leader.pid, 'SIGCONT'),
        })
    })
  })

  test('a leader whose event loop is blocked for longer than its lease acknowledges nothing afterwards', async () => {
    const cluster = { nodeArgs: imported(BLOCKED_LOOP) }
    await survive('F9 blocked loop of the leader for 8 s', { qos: 2, cluster }, async (surviving) => {
      for (let round = 0; round < rounds(10); round++)
        await sleepAndAckNothing(surviving, {
          // Ends a little before the loop is free again.
          forMs: BLOCKED_MS - 300,
          begin: (leader) => void process.kill(leader.pid, 'SIGUSR2'),
          end: () => undefined,
        })
    })
  })
})

describe('brokers with wrong clocks', () => {
  test('wall clocks that jump by an hour and run a tenth too fast cause no election, and no message expires early', async () => {
    const cluster = { nodeArgs: imported(BAD_CLOCK) }
    await survive('F24 wall clock', { qos: 2, cluster }, async ({ cluster, gaps, note }) => {
      const { epoch } = await cluster.settled()
      await using mq = await connect(cluster.urls)
      let longestMs = 0
      for (let round = 0; round < rounds(10, 2); round++) {
        await mq.publish(`lives/${round}`, 'ten minutes', { ttlMs: HOUR_MS / 6 })
        for (const broker of cluster.brokers) {
          const startedMs = performance.now()
          process.kill(broker.pid, 'SIGUSR2')
          await gaps.nextAck()
          longestMs = Math.max(longestMs, performance.now() - startedMs)
          await delay(500)
        }
        await delay(2_000)
        expect((await cluster.settled()).epoch, 'no election').toBe(epoch)
      }
      const alive = await readAll(cluster.urls, 'lives/#')
      note(`${3 * rounds(10, 2)} jumps, 0 elections, longest wait for an ack ${Math.round(longestMs)} ms`)
      expect(alive).toHaveLength(rounds(10, 2))
    })
  })

  test('a broker can come back with another monotonic clock', async () => {
    await survive('F24 monotonic clock', { qos: 2 }, async ({ cluster, gaps, note }) => {
      let days = 0
      for (let round = 0; round < rounds(4); round++) {
        for (const broker of cluster.brokers) {
          days = (days + 7) % 30
          const under = ['unshare', '--time', '--fork', '--kill-child', '--monotonic', String(days * 86_400)]
          await gaps.across(() => broker.kill())
          await broker.restart({ under })
          await cluster.settled()
        }
      }
      note(`${3 * rounds(4)} brokers came back with a clock of their own`)
    })
  })
})

/** Flags of Node.js that run this module first. */
function imported(source: string): string[] {
  return ['--import', `data:text/javascript,${encodeURIComponent(source)}`]
}

/** A way to pause the leader. */
interface Sleep {
  readonly forMs: number
  begin(leader: BrokerProcess): void
  /** Called `forMs` after `begin`. */
  end(leader: BrokerProcess): void
}

/**
 * Pauses the leader beyond its lease while publishes wait for acknowledgements, so that another broker leads.
 * Everything that the old leader acknowledges after the pause must be in the new leader's log. It may only send answers
 * that were already on their way to the socket before the pause. Usually there are none.
 */
async function sleepAndAckNothing({ cluster, note }: Surviving, sleep: Sleep): Promise<void> {
  const leader = await cluster.leader()
  await using way = await FrameProxy.start(() => leader.tcp)
  const witness = await connect(way.url, { clientId: 'witness' })
  const acked = new Set<unknown>()
  let asked = 0
  let isAsking = true
  const asking = (async () => {
    while (isAsking) {
      for (let i = 0; i < 20; i++) {
        const value = `${leader.pid} ${asked++}`
        witness.publish('witness', value, { qos: 1 }).then(
          () => acked.add(value),
          () => undefined,
        )
      }
      await delay(10)
    }
  })()
  await delay(300)
  const beganMs = performance.now()
  sleep.begin(leader)
  const next = await nextLeader(cluster.others(leader))
  const leadsMs = performance.now() - beganMs
  // By then, everything that the old leader sent before the pause has arrived.
  await delay(sleep.forMs - leadsMs)
  let hasAcked = false
  void way.cutAt({ type: PacketType.PUBACK, nth: 1, when: 'after' }).then(() => (hasAcked = true))
  sleep.end(leader)
  await delay(2_000)
  isAsking = false
  await asking
  void witness.close().catch(() => undefined)
  note(`next leader after ${Math.round(leadsMs)} ms, acks of the old one after it woke: ${hasAcked ? 'SOME' : 0}`)
  expect((await statusOf(next))?.role).toBe('leader')
  await cluster.settled()
  await using reader = await connect(cluster.urls)
  for await (const { value } of await reader.subscribe('witness', { from: 'earliest', untilEnd: true }))
    acked.delete(value)
  expect([...acked], 'acknowledged, and not in the log').toEqual([])
}
