import type { DiskShare } from '@gomq/api'
import { type Keeper, maySeeGroup, maySeeReader } from '@gomq/engine'
import type { Broker } from '../../../broker.js'
import { statsOf } from '../../../measuring/stats.js'
import type { Handlers } from '../handler.js'
import { LongWork } from '../long-work.js'
import type { Requester } from '../requester.js'
import { PrefixSums, rank, type Share } from './disk-shares.js'
import { type Census, type Censuses, publishedTopicOf } from './topic-census.js'

/** Says what fills the disk. */
export function diskUsage(broker: Broker, censuses: Censuses): Handlers['getDiskUsage'] {
  return async ({ top }, { requester, hold }) => {
    const census = await censuses.recent()
    const { isComplete } = census
    const { bytes, keepers, topics, prefixes } = await new LongWork().finish(largestShares(census, top, requester))
    const usage = {
      countedAt: census.countedAtMs,
      isComplete,
      bytes,
      ownBytes: requester.isMonitor ? census.ownBytes : null,
      freeBytes: (requester.isMonitor ? statsOf(broker).diskFreeBytes : null) ?? null,
      lastsSec: (requester.isMonitor ? statsOf(broker).diskLastsSec : null) ?? null,
      keepers: keepers.map((share) => shareJson(share, requester)),
      topics: topics.map((share) => shareJson(share, requester)),
      prefixes: prefixes.map((share) => shareJson(share, requester)),
    }
    hold(JSON.stringify(usage).length)
    return usage
  }
}

/** Yields often, so that the caller can let other work run. */
function* largestShares(census: Census, top: number, requester: Requester) {
  const isVisible = requester.topicTest()
  const sums = new Map<Keeper, Share & { topicBytes: number }>()
  const byPrefix = new PrefixSums()
  const [keepers, topics, prefixes]: [Share[], Share[], Share[]] = [[], [], []]
  let [total, step] = [0, 0]
  for (const [stored, { shares }] of census.topics) {
    if (++step % 64 === 0) yield
    const topic = publishedTopicOf(stored)
    if (!isVisible(topic)) continue
    for (const { keeper, bytes } of shares) {
      total += bytes
      const share = { keeper, topic, topics: 1, bytes }
      rank(topics, share, top)
      if (!byPrefix.add(share)) rank(prefixes, share, top)
      const sum = sums.get(keeper) ?? { keeper, topic, topics: 0, bytes: 0, topicBytes: 0 }
      sums.set(keeper, sum)
      sum.topics++
      sum.bytes += bytes
      if (bytes > sum.topicBytes) [sum.topic, sum.topicBytes] = [topic, bytes]
    }
  }
  for (const sum of sums.values()) {
    if (++step % 64 === 0) yield
    rank(keepers, sum, top)
  }
  for (const share of byPrefix.shares()) {
    if (++step % 64 === 0) yield
    rank(prefixes, share, top)
  }
  return { bytes: total, keepers, topics, prefixes }
}

function shareJson({ keeper, topic, topics, bytes, prefix }: Share, requester: Requester): DiskShare {
  const name = visibleName(keeper, requester)
  const owner = name !== null && keeper.kind === 'subscription' ? keeper.owner : undefined
  return {
    keeper: keeper.kind,
    name,
    clientId: owner?.clientId ?? null,
    user: owner?.user ?? null,
    topic,
    topics,
    bytes,
    ...(prefix !== undefined && { prefix }),
  }
}

function visibleName(keeper: Keeper, requester: Requester): string | null {
  switch (keeper.kind) {
    case 'group':
    case 'subscription':
      return maySeeReader(requester, keeper) ? keeper.name : null
    case 'deadLetters':
    case 'retries':
      return maySeeGroup(requester, keeper.filters) ? keeper.name : null
    case 'noPolicy':
    case 'policy':
      return requester.maySee(keeper.name) ? keeper.name : null
    default:
      return null
  }
}
