import { expect, test } from 'vitest'
import { silentLog } from '../../src/broker-log.js'
import { Scrubs } from '../../src/maintenance/scrubs.js'

const HOUR_MS = 3_600_000

/** A requested scrub whose snapshots cannot be written until `world.isFailing` is false. */
function requestedScrub() {
  const world = { nowMs: 1, isFailing: true, policies: [] as object[], attemptsAtMs: [] as number[] }
  const snapshots = {
    olderBeginOffset: 0,
    replaceAll: async () => {
      world.attemptsAtMs.push(world.nowMs)
      if (!world.isFailing) snapshots.olderBeginOffset = 10
    },
  }
  const tombstones = {
    compactedTo: 0,
    handleScrubbed(to: number) {
      this.compactedTo = Math.max(to, this.compactedTo)
    },
  }
  const log = { tombstones, sealedSegments: [{ endOffset: 10 }], timeBefore: () => 0, seal: async () => undefined }
  const scrubs = new Scrubs({
    log: log as never,
    snapshots: snapshots as never,
    scheduler: { nowMs: () => world.nowMs } as never,
    brokerLog: silentLog,
    withinMs: 24 * HOUR_MS,
    appliedOffset: () => 10 as never,
    forgetExpired: async () => undefined,
    hasRemoved: async () => true,
    rewrite: async () => true,
    isStopped: () => false,
  })
  /** Lets time pass, with a cleaning every ten seconds. */
  const pass = async (ms: number) => {
    for (const endMs = world.nowMs + ms; world.nowMs < endMs; world.nowMs += 10_000)
      await scrubs.runIfDue({ erasures: { erasedAt: 5, scrubAt: 10 }, policies: world.policies } as never)
  }
  return { world, scrubs, pass, tombstones }
}

test('a scrub that failed once, as when the broker became the leader meanwhile, is done by the next cleaning', async () => {
  const { world, scrubs, pass } = requestedScrub()
  await pass(10_000)
  expect(scrubs.scrubbedTo).toBe(0)
  world.isFailing = false
  await pass(10_000)
  expect(scrubs.scrubbedTo).toBe(10)
})

test('a policy that begins to compact, or keeps tombstones for another time, causes one scrub', async () => {
  const { world, pass } = requestedScrub()
  world.isFailing = false
  const scrubsWith = async (policy: object) => {
    world.policies = [{ policy, compactsSince: 7 }]
    world.attemptsAtMs = []
    await pass(60_000)
    return world.attemptsAtMs.length
  }
  await pass(10_000)
  expect(await scrubsWith({ isCompacted: false })).toBe(0)
  expect(await scrubsWith({ isCompacted: true, tombstoneMs: 5 })).toBe(1)
  expect(await scrubsWith({ isCompacted: true, tombstoneMs: 5, maxCount: 9 })).toBe(0)
  expect(await scrubsWith({ isCompacted: true, tombstoneMs: 0 })).toBe(1)
})

test('a scrub that keeps failing is tried ever more seldom, but at least once in a 24th of the deadline', async () => {
  const { world, pass } = requestedScrub()
  await pass(6 * HOUR_MS)
  expect(world.attemptsAtMs.length).toBeLessThan(20)
  expect(world.attemptsAtMs.at(-1)! - world.attemptsAtMs.at(-2)!).toBe(HOUR_MS)
})

test('tombstones that others have removed cause one scrub, once the log has reached them', async () => {
  const { world, scrubs, pass, tombstones } = requestedScrub()
  world.isFailing = false
  await pass(10_000)
  const scrubsAfter = async (tombstonesTo: number) => {
    world.attemptsAtMs = []
    scrubs.tombstonesTo = tombstonesTo
    await pass(30_000)
    return world.attemptsAtMs.length
  }
  expect([await scrubsAfter(11), await scrubsAfter(10), await scrubsAfter(10)]).toEqual([0, 1, 0])
  // The policy is removed, and no leader asks any more.
  tombstones.handleScrubbed = () => {}
  tombstones.compactedTo = 0
  expect(await scrubsAfter(10)).toBe(1)
})

test.for([true, false])(
  'a request to compact during a scrub gets its own at once; the first fails: %s',
  async (fails) => {
    const { world, scrubs, tombstones } = requestedScrub()
    const run = () => scrubs.runIfDue({ erasures: { erasedAt: 5, scrubAt: 10 }, policies: world.policies } as never)
    world.isFailing = fails
    const first = run()
    scrubs.tombstonesTo = 10
    await first
    world.isFailing = false
    await run()
    expect(tombstones.compactedTo).toBe(10)
  },
)
