import { type Entry, ofType } from './history.js'

/** So much trouble may cost a worker its jobs. It is far below every `ackTimeoutMs`, to leave time for pings. */
const TOO_LONG_MS = 500
/** Trouble this long before a moment may still cause a loss at that moment: 1.5 times the longest `ackTimeoutMs`. */
const AFTERMATH_MS = 3_750

interface Span {
  readonly type: Entry['type']
  /** Without a process, the span concerns all. */
  readonly process?: string
  readonly fromMs: number
  readonly atMs: number
}

/**
 * When a worker could not talk to the broker, because of a fault or a slow machine. The model has no upper bound on any
 * duration: it measures the troubles, and demands less where they were long.
 */
export class Troubles {
  readonly #spans: Span[]
  readonly #downs: Span[]

  constructor(entries: readonly Entry[]) {
    this.#downs = ofType(entries, 'brokerDown')
    const ends = ofType(entries, 'connected', 'closed', 'crashed')
    const gaps = ofType(entries, 'disconnected').map(({ type, process, atMs: fromMs }) => {
      const end = ends.find((each) => each.process === process && each.atMs > fromMs)
      return { type, process, fromMs, atMs: end?.atMs ?? entries.at(-1)!.atMs }
    })
    this.#spans = [...ofType(entries, 'stalled', 'frozen', 'cutOff', 'silenced'), ...gaps]
    this.#spans.sort((a, b) => a.fromMs - b.fromMs)
  }

  /** Whether the process had no trouble at all in this time. */
  isCalm(process: string, fromMs: number, toMs: number): boolean {
    return ![...this.#of(process), ...this.#downs].some((span) => overlaps(span, fromMs, toMs))
  }

  /** Whether the troubles of the process in this time are long enough to cost it a job. */
  isLong(process: string, fromMs: number, toMs: number): boolean {
    return this.#lengthMs(this.#of(process), fromMs, toMs) >= TOO_LONG_MS
  }

  /** Whether the process was stalled at this moment, perhaps between the client's last check and the handler. */
  wasStalled(process: string, atMs: number): boolean {
    return this.#spans.some((span) => span.type === 'stalled' && span.process === process && overlaps(span, atMs, atMs))
  }

  wasFrozen(process: string, fromMs: number, toMs: number): boolean {
    return this.#of(process).some((span) => span.type === 'frozen' && overlaps(span, fromMs, toMs))
  }

  /** Whether the broker may have taken a job from the process in this time. */
  mayHaveLost(process: string, fromMs: number, toMs: number): boolean {
    return this.isLong(process, fromMs - AFTERMATH_MS, toMs)
  }

  /** How often the process may have lost a job whose start it had announced in this time. */
  lossesMax(process: string, fromMs: number, toMs: number): number {
    // A process that is frozen already announces nothing.
    const spans = this.#of(process).filter((span) => span.type !== 'frozen' || span.fromMs > fromMs - TOO_LONG_MS)
    return Math.floor(this.#lengthMs(spans, fromMs - TOO_LONG_MS, toMs) / TOO_LONG_MS)
  }

  #of(process: string): Span[] {
    return this.#spans.filter((span) => (span.process ?? process) === process)
  }

  /** The time that the spans cover. Time without a broker does not count: a new broker waits for its workers. */
  #lengthMs(spans: readonly Span[], fromMs: number, toMs: number): number {
    let lengthMs = 0
    let reachedMs = fromMs
    for (const span of spans) {
      // A client must notice a silence in time, unless the silence hides a restart of the broker.
      if (span.type === 'silenced' && !this.#downs.some((down) => overlaps(down, span.fromMs, span.atMs))) continue
      const [startMs, endMs] = [Math.max(span.fromMs, reachedMs), Math.min(span.atMs, toMs)]
      if (endMs <= startMs) continue
      lengthMs += endMs - startMs
      for (const down of this.#downs)
        lengthMs -= Math.max(0, Math.min(endMs, down.atMs) - Math.max(startMs, down.fromMs))
      reachedMs = endMs
    }
    return lengthMs
  }
}

function overlaps(span: Span, fromMs: number, toMs: number): boolean {
  return span.fromMs <= toMs && span.atMs >= fromMs
}
