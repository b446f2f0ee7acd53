import { boolean, count, list, nullable, object, optional, type Shape, type Shapes, string } from '../shape.js'

/** The unfinished jobs or messages of one queue or group that a change takes. */
export interface Unfinished {
  /** Null: all the groups that you may not see. */
  readonly group: string | null
  /** Null: it is another group. */
  readonly queue: string | null
  readonly count: number
  /** Those of them that run. */
  readonly running: number
}

/** The unfinished work that a policy or the deletion of a topic would take. */
export interface LostWork {
  /** The largest first. */
  readonly unfinished?: readonly Unfinished[]
  /** False: counting takes too long, and more may go. */
  readonly isExact?: boolean
}

/** The shape of a list of {@link Unfinished}. */
export const UNFINISHED: Shape<readonly Unfinished[] | undefined> = optional(
  list(
    object<Unfinished>({
      group: nullable(string('Null: all the groups that you may not see.')),
      queue: nullable(string('Null: it is another group.')),
      count: count('Unfinished messages that are dropped, including delayed and blocked jobs.'),
      running: count('How many of these are running.'),
    }),
    'The queues and groups that lose unfinished work, the largest loss first.',
  ),
)

/** The fields of {@link LostWork}. */
export const LOST_WORK: Shapes<LostWork> = {
  unfinished: UNFINISHED,
  isExact: optional(boolean('False if counting took too long, so more than `unfinished` may be dropped.')),
}

/** The sentence for the unfinished work that a policy or a deletion would take; undefined if it takes none. */
export function lostWorkText({ unfinished, isExact }: LostWork): string | undefined {
  const text = unfinishedText(unfinished, isExact === false ? 'at least' : undefined)
  if (text !== undefined) return `${text} would be lost`
  return isExact === false ? 'unfinished messages may be lost: the log is too long to count them' : undefined
}

/** Number of groups that a text names. */
const NAMED_MAX = 10

/**
 * The words for unfinished work that goes; undefined if there is none.
 *
 *     27 unfinished jobs of the queue emails (3 of them are running)
 *
 * @param bound  comes before each number that is not exact
 */
export function unfinishedText(
  unfinished: readonly Unfinished[] = [],
  bound?: 'up to' | 'at least',
): string | undefined {
  const words = ({ count, running }: Pick<Unfinished, 'count' | 'running'>, noun: string, owner: string) => {
    const runs =
      running === 0 ? 'none is' : count === 1 ? 'it is' : `${running} of them ${running === 1 ? 'is' : 'are'}`
    return `${bound ? `${bound} ` : ''}${count} unfinished ${noun}${count === 1 ? '' : 's'} of ${owner} (${runs} running)`
  }
  const parts = unfinished
    .slice(0, NAMED_MAX)
    .map(({ group, queue, ...counts }) =>
      queue !== null
        ? words(counts, 'job', `the queue ${queue}`)
        : words(counts, 'message', group === null ? 'groups that you may not see' : `the group ${group}`),
    )
  const rest = unfinished.slice(NAMED_MAX)
  const sumOf = (field: 'count' | 'running') => rest.reduce((sum, each) => sum + each[field], 0)
  if (rest.length > 0)
    parts.push(words({ count: sumOf('count'), running: sumOf('running') }, 'message', 'other groups'))
  return parts.length === 0 ? undefined : parts.join(', ')
}
