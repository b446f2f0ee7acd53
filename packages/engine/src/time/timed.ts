/** A part of the engine that must be called when time has passed, while this broker leads. */
export interface Timed {
  /** When {@link handleTick} must be called next; it may be too early. Undefined: not before another input. */
  readonly nextDeadlineMs: number | undefined
  handleTick(nowMs: number): void
}
