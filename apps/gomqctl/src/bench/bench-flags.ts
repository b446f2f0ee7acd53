import type { SubscribeFrom } from '@gomq/client'
import { InvalidArgumentError } from 'commander'
import { parseSizeBytes } from '../program/options.js'

/** The kind of benchmark. */
export type BenchKind = 'pub' | 'sub' | 'e2e' | 'latency'

/** Options of the benchmarks. Each benchmark uses those that apply to it. */
export interface BenchFlags {
  readonly messages?: number
  /** In ms. */
  readonly duration?: number
  /** Size of a payload, in bytes. */
  readonly size: number
  readonly producers: number
  readonly consumers: number
  readonly topics: number
  /** Messages a second of all producers together; 0: as fast as they are acknowledged. */
  readonly rate: number
  /** Whether to poll the clock for each message's planned time, instead of waiting for a timer. */
  readonly precise?: boolean
  /** How many messages of a producer may be unacknowledged. */
  readonly window: number
  /** Share of the benchmark that is not measured. */
  readonly warmup: number
  /** Interval of the progress lines, in ms. */
  readonly interval?: number
  readonly from: SubscribeFrom
}

/** Largest payload that any broker accepts. */
const SIZE_BYTES_MAX: number = 64 * 1024 * 1024
/** Highest rate that can be requested, in messages a second. */
const RATE_MAX = 10_000_000

/** Returns a parser for whole numbers from 1 to `max`. */
export function countUpTo(max: number): (text: string) => number {
  return (text) => {
    if (/^[1-9]\d{0,14}$/.test(text) && Number(text) <= max) return Number(text)
    throw new InvalidArgumentError(`Use a whole number from 1 to ${max}.`)
  }
}

/** Parses a rate in messages a second, 0 to 10,000,000. */
export function parseRate(text: string): number {
  if (/^\d{1,8}(\.\d{1,6})?$/.test(text) && Number(text) <= RATE_MAX) return Number(text)
  throw new InvalidArgumentError(`Use messages a second, up to ${RATE_MAX}; 0: as fast as they are acknowledged.`)
}

/** Parses a share, 0 to 0.9. */
export function parseShare(text: string): number {
  if (/^0(\.\d{1,6})?$/.test(text) && Number(text) <= 0.9) return Number(text)
  throw new InvalidArgumentError('Use a share from 0 to 0.9, such as 0.1.')
}

/** Parses the size of a payload, 1 byte to 64 MiB. */
export function parsePayloadBytes(text: string): number {
  const bytes = parseSizeBytes(text)
  if (bytes > SIZE_BYTES_MAX) throw new InvalidArgumentError('Use at most 64MiB.')
  return bytes
}
