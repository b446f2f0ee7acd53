import type { Offset } from '@gomq/protocol'
import { CONTROL_TOPIC, type SegmentIndex } from '../format/segment-index.js'
import { BATCHES_PASSED_MAX, ENTRIES_TAKEN_AT_ONCE } from '../limits.js'
import { addTo, gapMaxOf, type ReadPlan, type Selection, type Stretch } from './read-plan.js'

const UNKNOWN = 0
const WANTED = 1
const UNWANTED = 2

/** For each loaded index, the answers of its last scan, by the number of the topic. */
const lastScans = new WeakMap<SegmentIndex, { readonly scan: string; readonly answers: Uint8Array }>()

/** Like `planRead`, with one pass over the index. The reads of one scan share the answers of `wants`. */
export function planScan(index: SegmentIndex, scan: string, request: Selection, to: Offset): ReadPlan {
  const answers = answersOf(index, scan)
  const stretches: Stretch[] = []
  let entry = index.entryFor(request.from)
  const end = Math.min(index.entryFor(to), entry + ENTRIES_TAKEN_AT_ONCE)
  const plan = { stretches, bytes: 0, bytesMax: request.bytesMax }
  for (let asked = 0; asked < BATCHES_PASSED_MAX; asked++) {
    entry = addKnown(plan, index, answers, entry, end)
    const topic = index.topicAt(entry)
    if (entry === end || answers[topic] !== UNKNOWN) break
    answers[topic] = request.wants!(index.names.at(topic)) ? WANTED : UNWANTED
  }
  return { index, cached: [], stretches, nextOffset: Math.min(index.offsetAt(entry), to) as Offset }
}

/**
 * Adds wanted entries until the plan is full or a topic is unknown. The loop stands alone, so that a new process
 * compiles it quickly and only once.
 * @returns the entry at which it has stopped
 */
function addKnown(
  plan: { stretches: Stretch[]; bytes: number; bytesMax: number },
  index: SegmentIndex,
  answers: Uint8Array,
  from: number,
  end: number,
): number {
  let entry = from
  for (; entry < end; entry++) {
    const answer = answers[index.topicAt(entry)]
    if (answer === UNWANTED) continue
    const start = index.positionAt(entry)
    const size = index.positionAt(entry + 1) - start
    if (answer === UNKNOWN || (plan.bytes > 0 && plan.bytes + size > plan.bytesMax)) break
    if (!addTo(plan.stretches, entry, start, size, gapMaxOf(size))) break
    plan.bytes += size
  }
  return entry
}

function answersOf(index: SegmentIndex, scan: string): Uint8Array {
  const last = lastScans.get(index)
  if (last?.scan === scan && last.answers.length === index.names.count) return last.answers
  const answers = new Uint8Array(index.names.count)
  answers[CONTROL_TOPIC] = UNWANTED
  lastScans.set(index, { scan, answers })
  return answers
}
