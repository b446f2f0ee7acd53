import { commonFilter, filtersOverlap, type GroupSettings, topicMatches } from '@gomq/protocol'
import { GROUP_FORMER_FILTERS_LENGTH_MAX, GROUP_FORMER_FILTERS_MAX } from '../../limits.js'

/**
 * A topic filter in one period. Topics that the group never had before begin at `from`. The filter's messages below
 * `to` were dispatched; `to` is 0 in the current period.
 */
export type FilterSpan = readonly [filter: string, priority: number, from: number, to: number]

/**
 * The time between two changes of a group's topics or priorities. The periods of a group say how far each topic was
 * dispatched, its _floor_. So a topic that returns continues where it was: the group goes back in the log, and passes
 * over the other topics until it reaches their floors.
 *
 *     period 1   a, b   to 100
 *     period 2   a      to 250
 *     current    a, b             the position is 100; the floor of a is 250, and that of b is 100
 */
export interface TopicPeriod {
  /** The highest priority first, so the first filter that matches a topic applies. */
  readonly spans: readonly FilterSpan[]
  /** When the topics changed, ms since 1970; 0: this is the current period. */
  readonly endedAtMs: number
  readonly isEndedByOperator: boolean
}

/** How far a group has dispatched its topics. */
export interface TopicCursors {
  /** One for each priority level. */
  readonly positions: readonly number[]
  /** The oldest first, and the current one last. Empty if the topics have never changed. */
  readonly periods: readonly TopicPeriod[]
}

type Topics = Pick<GroupSettings, 'filters' | 'priorities'>

/** The priorities of a group's filters, highest first. Each is a level with its own position. */
export function priorityLevels({ priorities }: Topics): number[] {
  return [...new Set(priorities)].sort((a, b) => b - a)
}

/** The offset below which the group does not dispatch messages of the topic as new ones; 0: there is none. */
export function floorOf(periods: readonly TopicPeriod[], topic: string): number {
  let floor: number | undefined
  for (const { spans } of periods) {
    const span = spans.find(([filter]) => topicMatches(filter, topic))
    if (span !== undefined) floor = Math.max(floor ?? span[2], span[3])
  }
  return floor ?? 0
}

/** The highest floor of all topics, or of those that may match `filter`. */
export function highestFloor(periods: readonly TopicPeriod[], filter?: string): number {
  let floor = 0
  for (const { spans } of periods)
    for (const [other, , from, to] of spans)
      if (Math.max(from, to) > floor && (filter === undefined || overlaps(filter, other))) floor = Math.max(from, to)
  return floor
}

/**
 * The former filters with topics that the group no longer has, each with the last period in which it had the filter.
 */
export function formerFilters(
  periods: readonly TopicPeriod[],
): ReadonlyMap<string, { readonly span: FilterSpan; readonly period: TopicPeriod }> {
  const former = new Map<string, { span: FilterSpan; period: TopicPeriod }>()
  for (const period of periods) for (const span of period.spans) former.set(span[0], { span, period })
  const current = periods.at(-1)?.spans.map(([filter]) => filter) ?? []
  for (const filter of current) former.delete(filter)
  for (const wide of current.filter(hasWildcard))
    for (const filter of former.keys()) if (covers(wide, filter)) former.delete(filter)
  return former
}

/** The periods after a seek: every topic continues at `position`. */
export function periodsAfterSeek(periods: readonly TopicPeriod[], position: number): readonly TopicPeriod[] {
  return periods.map((period) => ({
    ...period,
    spans: period.spans.map(([filter, priority]) => [filter, priority, 0, period.endedAtMs === 0 ? 0 : position]),
  }))
}

/**
 * The cursors of a group after its topics or priorities have changed. No message is skipped, and none comes twice.
 * @param newFrom  where topics begin that the group never had; by default where the group stands
 */
export function cursorsAfterChange(
  { settings: before, positions, periods }: TopicCursors & { readonly settings: Topics },
  after: Topics,
  end: Omit<TopicPeriod, 'spans'>,
  newFrom?: number,
): TopicCursors {
  const levelsBefore = priorityLevels(before)
  const positionOf = (priority: number) => positions[levelsBefore.indexOf(priority)] ?? Math.max(...positions)
  const current = periods.at(-1)?.spans ?? spansOf(before, () => 0)
  const spans = current.map(([filter, priority, from]): FilterSpan => [filter, priority, from, positionOf(priority)])
  const isOutdated = ([filter]: FilterSpan) => (floorIfCovered(spans, filter) ?? -1) >= highestFloor(periods, filter)
  const ended = [
    ...periods.slice(0, -1).map((period) => ({ ...period, spans: period.spans.filter((span) => !isOutdated(span)) })),
    { ...end, spans },
  ].filter((period) => period.spans.length > 0)

  const reached = highestFloor(periods)
  const starts = new Map<number, number>()
  const next = spansOf(after, (filter, priority) => {
    const covered = Math.max(...ended.map((period) => floorIfCovered(period.spans, filter) ?? -1))
    const from = covered >= 0 ? 0 : (newFrom ?? Math.max(positionOf(priority), reached))
    const start = covered >= 0 ? covered : Math.min(from, ...ended.map((period) => lowestTo(period.spans, filter)))
    starts.set(priority, Math.min(start, starts.get(priority) ?? start))
    return from
  })
  const now: TopicPeriod = { spans: next, endedAtMs: 0, isEndedByOperator: false }
  const all = [...ended, now]
  const behind = next.filter(([filter, priority]) => highestFloor(all, filter) > starts.get(priority)!)
  return {
    positions: priorityLevels(after).map((priority) => starts.get(priority)!),
    periods: [...withinLimits(ended, behind), now],
  }
}

/** Periods as stored in the log. */
export function storedPeriods(periods: readonly TopicPeriod[]): unknown[] {
  return periods.map(({ spans, endedAtMs, isEndedByOperator }) => [spans, endedAtMs, isEndedByOperator])
}

/** The reverse of {@link storedPeriods}. */
export function fromStoredPeriods(stored: readonly unknown[]): TopicPeriod[] {
  return (stored as readonly [FilterSpan[], number, boolean][]).map(([spans, endedAtMs, isEndedByOperator]) => ({
    spans,
    endedAtMs,
    isEndedByOperator,
  }))
}

function spansOf({ filters, priorities }: Topics, fromOf: (filter: string, priority: number) => number): FilterSpan[] {
  return filters
    .map((filter, i): FilterSpan => [filter, priorities[i]!, fromOf(filter, priorities[i]!), 0])
    .sort((a, b) => b[1] - a[1])
}

/** A lower bound of the floors of all topics of `filter`; undefined if the spans may lack some of these topics. */
function floorIfCovered(spans: readonly FilterSpan[], filter: string): number | undefined {
  const at = spans.findIndex(([wide]) => covers(wide, filter))
  // Spans after the one that covers the filter apply to none of its topics.
  return at < 0 ? undefined : lowestTo(spans.slice(0, at + 1), filter)
}

function lowestTo(spans: readonly FilterSpan[], filter: string): number {
  let lowest = Number.POSITIVE_INFINITY
  for (const [other, , , to] of spans) if (to < lowest && overlaps(other, filter)) lowest = to
  return lowest
}

// A thousand filters may be compared with a thousand others, so the next two functions avoid splitting plain names.

function covers(wide: string, filter: string): boolean {
  return wide === filter || (hasWildcard(wide) && commonFilter(wide, filter) === filter)
}

function overlaps(one: string, other: string): boolean {
  return one === other || ((hasWildcard(one) || hasWildcard(other)) && filtersOverlap(one, other))
}

function hasWildcard(filter: string): boolean {
  return filter.includes('#') || filter.includes('+')
}

/** Forgets the oldest periods beyond the limits, unless the group still needs their floors for the filters `behind`. */
function withinLimits(ended: readonly TopicPeriod[], behind: readonly FilterSpan[]): TopicPeriod[] {
  let count = 0
  let length = 0
  const kept = ended.toReversed().filter(({ spans }, age) => {
    count += spans.length
    for (const [filter] of spans) length += filter.length
    if (age === 0 || (count <= GROUP_FORMER_FILTERS_MAX && length <= GROUP_FORMER_FILTERS_LENGTH_MAX)) return true
    return spans.some(([filter]) => behind.some(([other]) => overlaps(filter, other)))
  })
  return kept.reverse()
}
