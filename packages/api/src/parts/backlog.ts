import { boolean, count, type Shapes } from '../shape.js'

/** How far a reader of some topics is behind. */
export interface Backlog {
  /** Number of messages that it has not got yet. If `isLagExact` is false, it includes the messages of all topics. */
  readonly lag: number
  /** Lower bound of these messages. Less than `lag` only if `isLagExact` is false. */
  readonly lagMin: number
  /** Age of the oldest of them; 0 if there is none. An upper bound if `isLagExact` is false. */
  readonly lagSec: number
  /** False: counting takes too long, and `lag` and `lagSec` are upper bounds. */
  readonly isLagExact: boolean
}

/** Shapes of {@link Backlog}. */
export const BACKLOG: Shapes<Backlog> = {
  lag: count('Messages of its topics that wait for a consumer; an upper bound if `isLagExact` is false.'),
  lagMin: count('Lower bound of the messages that wait: the same as `lag`, or fewer if `isLagExact` is false.'),
  lagSec: count('Seconds since the first of them was stored; an upper bound if `isLagExact` is false.'),
  isLagExact: boolean(
    'False: `lag` and `lagSec` are upper bounds, as counting would cost too much; they count the offsets of all topics.',
  ),
}
