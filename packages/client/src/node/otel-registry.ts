/**
 * Where every copy of `@opentelemetry/api` 1.x finds the SDK that is registered in this thread. The program of a thread
 * is a text without a place on the disk, so it cannot import that package.
 */
const REGISTRY = Symbol.for('opentelemetry.js.api.1')

/** Headers that carry a trace. */
export type Carrier = Readonly<Record<string, string>>

interface Span {
  recordException(error: unknown): void
  setStatus(status: { code: number; message: string }): void
  end(): void
}

interface Tracer {
  startActiveSpan<Result>(name: string, options: object, run: (span: Span) => Result): Result
}

interface Registry {
  readonly context?: { active(): unknown; with<Result>(context: unknown, run: () => Result): Result }
  readonly propagation?: { extract(context: unknown, carrier: Carrier, getter: object): unknown }
  readonly trace?: { getTracer(name: string): Tracer }
}

/** The parts of the SDK that are registered in this thread. */
export function otelRegistry(): Registry {
  return (globalThis as { [REGISTRY]?: Registry })[REGISTRY] ?? {}
}
