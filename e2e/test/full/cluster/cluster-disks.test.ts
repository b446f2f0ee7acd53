import { spawn } from 'node:child_process'
import { rmSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { Worker } from 'node:worker_threads'
import { connect, type GomqClient } from '@gomq/client'
import { EtcdCoordinator } from '@gomq/cluster/node'
import { SeededRandom } from '@gomq/protocol/testing'
import { describe, expect, test } from 'vitest'
import { isLong, rounds, seed } from '../../support/campaign.js'
import { copyOf, requeue } from '../../support/faults/old-copy.js'
import { SmallDisk } from '../../support/faults/small-disk.js'
import { straceMissing } from '../../support/faults/strace.js'
import { survive } from '../../support/loads/survival.js'
import type { BrokerProcess } from '../../support/processes/broker-process.js'
import { inSyncCount, nextLeader, statusOf } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'
import { until } from '../../support/until.js'

skipWithoutEtcd()

describe('brokers that lose their disk', () => {
  test('a member or the leader loses its disk while another member is behind, and no message is lost', async () => {
    const random = new SeededRandom(seed)
    await survive('F21/F22 wiped disks', { qos: 2, seed, hasNetwork: true }, async (surviving) => {
      const { cluster, network, gaps } = surviving
      for (let round = 0; round < rounds(50); round++) {
        const leader = await cluster.leader()
        const [behind, wiped] = random.below(2) === 0 ? cluster.others(leader) : cluster.others(leader).reverse()
        const victim = round % 2 === 0 ? leader : wiped!
        network.toBroker(behind!).treat(undefined, { toTarget: { bytesPerSecond: 20_000 } })
        await delay(random.below(1500))
        await gaps.across(async () => {
          await victim.kill()
          rmSync(victim.dataDirectory, { recursive: true })
          await delay(random.below(500))
          await victim.restart()
        })
        await delay(500)
        network.heal()
        await cluster.settled()
      }
    })
  })

  test('a broker with an older copy of its data directory does not lead, and gets what it lacks from the others', async () => {
    await survive('F23 old copy of a data directory', { qos: 2 }, async ({ cluster, note }) => {
      for (let round = 0; round < rounds(10, 3); round++) {
        const beside = (['nobody', 'the leader', 'both others'] as const)[round % 3]!
        const leader = await cluster.leader()
        const [old, third] = cluster.others(leader) as [BrokerProcess, BrokerProcess]
        const etcd = new EtcdCoordinator({ endpoints: [cluster.etcd.url], cluster: 'test', requestTimeoutMs: 60_000 })
        const id = `b${1 + cluster.brokers.indexOf(old)}`
        const markOf = async () => (await etcd.read()).copies.find((mark) => mark.id === id)?.run
        const mark = await markOf()
        const copy = await copyOf(old, false)
        // Until the restarted broker has set its mark, the copy is not older than its directory.
        await until('the new process has a mark', async () => (await markOf()) !== mark, 60_000)
        await etcd.close()
        await cluster.settled()
        await delay(500)
        if (beside === 'the leader') {
          // With only these two in sync, nothing commits until the old copy is complete.
          await third.kill()
          await until('two are in sync', async () => (await inSyncCount(leader)) === 2, 60_000)
        }
        await Promise.all((beside === 'nobody' ? cluster.brokers : [old]).map((broker) => broker.kill()))
        requeue(copy, old)
        const said = old.stderr.length
        await old.restart()
        await until('the old copy is known', async () => old.stderr.slice(said).includes('is an older copy'), 60_000)
        if (beside === 'nobody') {
          const nobodyLeads = async () => (await statusOf(old))?.leaderId === null
          await until('the lease of the last leader is over', nobodyLeads, 60_000)
          await delay(2_000)
          expect(await nobodyLeads()).toBe(true)
          await Promise.all(cluster.others(old).map((broker) => broker.restart()))
        }
        await until(
          'the old copy is whole',
          async () => old.stderr.slice(said).includes('has everything again'),
          60_000,
        )
        if (beside === 'the leader') await third.restart()
        await cluster.settled()
        note(`beside ${beside}`)
      }
    })
  })
})

describe('brokers whose disk fails', () => {
  test('a leader whose sync fails with EIO acknowledges nothing more, and another broker leads at once', async (context) => {
    if (straceMissing !== undefined) context.skip(straceMissing)
    await survive('F6 EIO on fdatasync of the leader', { qos: 1 }, async ({ cluster, gaps, note }) => {
      for (let round = 0; round < rounds(50); round++) {
        const leader = await cluster.leader()
        // strace fails the n-th sync of each thread.
        const strace = spawn('strace', [
          '-f',
          '-p',
          String(leader.pid),
          '-o',
          '/dev/null',
          '-e',
          'trace=fdatasync',
          '-e',
          'inject=fdatasync:error=EIO',
        ])
        const attachedMs = performance.now()
        const code = await leader.ended
        const endedMs = performance.now()
        expect(code).not.toBe(0)
        const leadsMs = await nextLeader(cluster.others(leader)).then(() => performance.now())
        gaps.gapsMs.push((await gaps.nextAck()) - endedMs)
        note(
          `ended (${code}) ${Math.round(endedMs - attachedMs)} ms after strace began, next leader ${Math.round(leadsMs - endedMs)} ms later`,
        )
        strace.kill('SIGKILL')
        await leader.restart()
        await cluster.settled()
      }
    })
  })
})

describe('brokers whose disk is slow', () => {
  test('a member with a slow disk leaves the in-sync set after the lag limit, acknowledgements become quick again, and the member comes back', async (context) => {
    if (straceMissing !== undefined) context.skip(straceMissing)
    await survive('F19 slow disk of a member', { qos: 1 }, async ({ cluster, note }) => {
      await using mq = await connect(cluster.urls)
      for (let round = 0; round < rounds(5); round++) {
        const leader = await cluster.leader()
        const slow = cluster.others(leader)[round % 2]!
        const before = await awaitedMs(mq, 1_000)
        const half = await slowDown(slow.pid, 500)
        const during = await awaitedMs(mq, 5_000)
        await half.end()
        const startedMs = performance.now()
        const whole = await slowDown(slow.pid, 5_000)
        const waited = awaitedMs(mq, 8_000)
        await until('two are in sync', async () => (await inSyncCount(leader)) === 2, 60_000)
        const removedMs = performance.now() - startedMs
        await waited
        const after = await awaitedMs(mq, 1_000)
        await whole.end()
        const healedMs = performance.now()
        await cluster.settled()
        const backMs = performance.now() - healedMs
        note(
          `ack p50/p99 ${before}; with syncs of 0.5 s ${during}; of 5 s: left after ${Math.round(removedMs)} ms, then ${after}; back after ${Math.round(backMs)} ms`,
        )
        if (isLong) expect(backMs).toBeLessThan(30_000)
      }
    })
  })
})

if (isLong)
  test('load beside busy loops causes no election, and no disk counts as slow', async () => {
    await survive('busy CPUs', { qos: 1 }, async ({ cluster, note }) => {
      const epochs = () => Promise.all(cluster.brokers.map(async (broker) => (await statusOf(broker))!.epoch))
      await cluster.settled()
      const before = await epochs()
      const loops = Array.from({ length: 2 * availableParallelism() }, () => new Worker('for (;;);', { eval: true }))
      const minutes = rounds(10)
      await delay(minutes * 60_000)
      await Promise.all(loops.map((loop) => loop.terminate()))
      expect(await epochs()).toEqual(before)
      for (const { stderr } of cluster.brokers) expect(stderr).not.toContain('the disk is much slower')
      note(`${minutes} min beside ${loops.length} loops`)
    })
  })

describe('brokers whose disk is full', () => {
  test('a cluster replaces a leader whose disk is full, drops a member with a full disk, and continues without a restart when there is space', async (context) => {
    const disks = [SmallDisk.mount(200), SmallDisk.mount(200), SmallDisk.mount(200)]
    const [refusal] = disks.filter((disk) => typeof disk === 'string')
    if (refusal !== undefined) context.skip(refusal)
    const mounted = disks as SmallDisk[]
    try {
      const cluster = {
        dataDirectories: mounted.map(({ path }) => join(path, 'data')),
        args: ['--segment-bytes', '4MiB', '--snapshot-interval-bytes', '8MiB'],
      }
      await survive('F7 full disks', { qos: 1, cluster }, async ({ cluster, gaps, note }) => {
        const diskOf = (broker: { readonly dataDirectory: string }) =>
          mounted.find(({ path }) => broker.dataDirectory.startsWith(path))!
        for (let round = 0; round < rounds(5); round++) {
          const pids = cluster.brokers.map(({ pid }) => pid)
          const full = await cluster.leader()
          diskOf(full).occupy(diskOf(full).freeBytes - (1 << 20))
          await nextLeader(cluster.others(full))
          await gaps.nextAck()
          diskOf(full).release()
          await cluster.settled()
          const leader = await cluster.leader()
          const member = cluster.others(leader)[round % 2]!
          // Takes all free space: a few free bytes could be enough for what the member lacks.
          diskOf(member).occupy()
          await until('two are in sync', async () => (await inSyncCount(leader)) === 2, 60_000)
          const acked = gaps.count('acked')
          await until('publishes are acked', async () => gaps.count('acked') > acked + 100, 60_000)
          diskOf(member).release()
          await cluster.settled()
          expect(cluster.brokers.map(({ pid }) => pid)).toEqual(pids)
        }
        note(`${rounds(5)} full disks of a leader and of a member, the same processes`)
      })
    } finally {
      for (const disk of mounted) disk[Symbol.dispose]()
    }
  })
})

/** Publishes one message after the other, and returns how long the acknowledgements took, as text: p50 and p99. */
async function awaitedMs(mq: GomqClient, forMs: number): Promise<string> {
  const times: number[] = []
  for (const untilMs = performance.now() + forMs; performance.now() < untilMs;) {
    const startedMs = performance.now()
    await mq.publish('awaited', 'x', { qos: 1, timeoutMs: 60_000 })
    times.push(performance.now() - startedMs)
  }
  times.sort((a, b) => a - b)
  const at = (share: number) => times[Math.min(times.length - 1, Math.floor(share * times.length))]!.toFixed(1)
  return `${at(0.5)}/${at(0.99)} ms`
}

/** Makes every sync of this process take `byMs` longer, until `end`. */
async function slowDown(pid: number, byMs: number): Promise<{ end(): Promise<void> }> {
  const injection = `inject=fdatasync:delay_enter=${byMs * 1000}`
  const flags = ['-f', '-p', String(pid), '-o', '/dev/null', '-e', 'trace=fdatasync', '-e', injection]
  const strace = spawn('strace', flags, { stdio: ['ignore', 'ignore', 'pipe'] })
  await new Promise((resolve) => strace.stderr.once('data', resolve))
  const ended = new Promise<void>((resolve) => strace.once('exit', () => resolve()))
  return {
    end: () => {
      strace.kill('SIGTERM')
      return ended
    },
  }
}
