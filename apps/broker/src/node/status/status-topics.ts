import { performance } from 'node:perf_hooks'
import { getHeapStatistics } from 'node:v8'
import { clearInterval, setInterval } from '@gomq/protocol/node'
import type { Broker } from '../../broker.js'
import { type StatName, statsOf } from '../../measuring/stats.js'
import { GOMQ_VERSION } from '../version.js'
import { LoadAverages } from './load-averages.js'

/** Interval between two publications of the status, the same as in Mosquitto. */
const INTERVAL_MS = 10_000

/** Interval between checks whether this broker leads, so that a new leader publishes its status soon. */
const CHECK_INTERVAL_MS = 1_000

/**
 * Publishes the counts of the broker as retained messages to topics below `$SYS/broker/`, with the names that Mosquitto
 * uses.
 */
export class StatusTopics {
  readonly #broker: Pick<Broker, 'state' | 'stats' | 'publishStatus' | 'usedOffsets'>
  readonly #intervalMs: number
  readonly #timer: NodeJS.Timeout
  #averages = new LoadAverages()
  #reportedMs: number | undefined
  #connectionsMax = 0
  #heapBytesMax = 0

  constructor(
    broker: Pick<Broker, 'state' | 'stats' | 'publishStatus' | 'usedOffsets'>,
    intervalMs: number = INTERVAL_MS,
  ) {
    this.#broker = broker
    this.#intervalMs = intervalMs
    this.#timer = setInterval(() => this.#check(), Math.min(intervalMs, CHECK_INTERVAL_MS)).unref()
    this.#check()
  }

  /** Stops publishing. */
  close(): void {
    clearInterval(this.#timer)
  }

  #check(): void {
    if (this.#broker.state !== 'serving') {
      this.#reportedMs = undefined
      return
    }
    const nowMs = performance.now()
    // A new leader starts its counts at 0.
    if (this.#reportedMs === undefined) this.#averages = new LoadAverages()
    const passedMs = nowMs - (this.#reportedMs ?? nowMs - this.#intervalMs)
    // A timer may fire a millisecond early.
    if (passedMs < this.#intervalMs - 1) return
    this.#reportedMs = nowMs
    for (const [name, value] of Object.entries(this.#numbers(passedMs / 60_000)))
      this.#broker.publishStatus(`$SYS/broker/${name}`, String(value), true)
  }

  #numbers(minutes: number): Readonly<Record<string, string | number>> {
    const stats = statsOf(this.#broker)
    const count = (name: StatName) => stats[name] ?? 0
    const connections = count('connections')
    const sessions = Math.max(count('sessions'), connections)
    this.#connectionsMax = Math.max(this.#connectionsMax, connections)
    const storedMessages = this.#broker.usedOffsets
    // `process.memoryUsage()` opens a file, and fails if there is no free descriptor.
    const heapBytes = getHeapStatistics().used_heap_size
    this.#heapBytesMax = Math.max(this.#heapBytesMax, heapBytes)
    const counts = {
      'messages/received': count('receivedPackets'),
      'messages/sent': count('sentPackets'),
      'publish/messages/received': count('publishedMessages'),
      'publish/messages/sent': count('deliveredMessages'),
      'publish/messages/dropped': count('droppedMessages') + count('missedQos0Messages'),
      'publish/bytes/received': count('publishedBytes'),
      'publish/bytes/sent': count('deliveredBytes'),
      'bytes/received': count('receivedBytes'),
      'bytes/sent': count('sentBytes'),
    }
    const load = this.#averages.update(
      {
        'load/messages/received': counts['messages/received'],
        'load/messages/sent': counts['messages/sent'],
        'load/publish/received': counts['publish/messages/received'],
        'load/publish/sent': counts['publish/messages/sent'],
        'load/publish/dropped': counts['publish/messages/dropped'],
        'load/bytes/received': counts['bytes/received'],
        'load/bytes/sent': counts['bytes/sent'],
        'load/connections': count('acceptedConnections'),
        'load/sockets': count('acceptedConnections'),
      },
      minutes,
    )
    return {
      version: `gomq version ${GOMQ_VERSION}`,
      uptime: `${Math.floor(process.uptime())} seconds`,
      'clients/total': sessions,
      'clients/connected': connections,
      'clients/disconnected': sessions - connections,
      // Former names, which many dashboards still read.
      'clients/active': connections,
      'clients/inactive': sessions - connections,
      'clients/maximum': this.#connectionsMax,
      'subscriptions/count': count('subscriptions'),
      'retained messages/count': count('retainedMessages'),
      'store/messages/count': storedMessages,
      'messages/stored': storedMessages,
      ...counts,
      ...load,
      'heap/current': heapBytes,
      'heap/maximum': this.#heapBytesMax,
    }
  }
}
