import { millisText } from '../jobs/job-words.js'
import { bytesText, shortCountText } from '../words.js'

/** What a chart measures. */
export interface Scale {
  readonly textOf: (value: number) => string
  /** The distances between two lines of the grid that give round labels, ascending. */
  readonly ticks: readonly number[]
  /** Whether neighbouring values may be merged into their mean. */
  readonly isRate?: true
}

const ROUND = Array.from({ length: 11 }, (_, power) => [1, 2, 5].map((digit) => digit * 10 ** power)).flat()

/** A number of things. */
export const AMOUNT: Scale = { textOf: shortCountText, ticks: ROUND }

/** Things in a second. */
export const PER_SECOND: Scale = { textOf: (value) => `${shortCountText(value)}/s`, ticks: ROUND, isRate: true }

/** Things in a second, shown for a minute, because most queues have less than a job a second. */
export const PER_MINUTE: Scale = {
  textOf: (value) => `${shortCountText(60 * value)}/min`,
  ticks: ROUND.map((tick) => tick / 60),
  isRate: true,
}

/** Milliseconds. */
export const TIME: Scale = {
  textOf: millisText,
  ticks: [
    ...ROUND.filter((ms) => ms <= 20_000),
    ...[1, 2, 5, 10, 30, 60, 120, 360, 720].map((minutes) => 60_000 * minutes),
    ...ROUND.map((days) => 86_400_000 * days),
  ],
}

/** Bytes. */
export const BYTES: Scale = { textOf: bytesText, ticks: Array.from({ length: 53 }, (_, power) => 2 ** power) }
