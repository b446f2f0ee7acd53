import { Broker, silentLog } from '@gomq/broker'
import { crc32 } from '@gomq/protocol/node'
import { SeededRandom } from '@gomq/protocol/testing'
import { nodeFileSystem } from '@gomq/storage/node'

const MIB = 1024 * 1024

/**
 * Raises the feature level of a data directory's log to this version's level, as the first use of a new feature would.
 */
export async function raiseFeatureLevel(directory: string): Promise<void> {
  const broker = await Broker.open({
    ...{ fs: nodeFileSystem(), directory, crc32, random: new SeededRandom(1), log: silentLog },
    ...{ brokerId: 'b1', brokerVersion: '0.0.0', messageBytesMax: MIB, retainedTopicsMax: 1_000 },
    ...{ segmentBytes: 16 * MIB, tailCacheBytes: MIB, snapshotIntervalBytes: 16 * MIB, unsyncedBytesMax: MIB },
    cleanIntervalMs: 10_000,
    scheduler: {
      nowMs: () => Date.now(),
      monotonicMs: () => performance.now(),
      schedule: (delayMs, run) => {
        const timer = setTimeout(run, delayMs)
        return { cancel: () => clearTimeout(timer) }
      },
    },
    onFailure: (error) => {
      throw error
    },
  })
  await broker.command((commands, nowMs) => commands.needFeatureLevel(broker.featureLevelMax, 'a test', nowMs))
  await broker.shutdown()
}
