/**
 * Where every copy of `@opentelemetry/api` 1.x finds the SDK that is registered in this thread. The program of a thread
 * is a text without a place on the disk, so it cannot import that package.
 */
const REGISTRY = Symbol.for('opentelemetry.js.api.1')

type Carrier = Readonly<Record<string, string>>

interface Registry {
  readonly context?: { active(): unknown; with<Result>(context: unknown, run: () => Result): Result }
  readonly propagation?: { extract(context: unknown, carrier: Carrier, getter: typeof GETTER): unknown }
}

const GETTER = {
  keys: (carrier: Carrier) => Object.keys(carrier),
  get: (carrier: Carrier, key: string) => carrier[key],
}

/**
 * Calls `run` in the trace that the headers name. Without headers, or without an SDK in this thread, it just calls it.
 */
export function inTrace<Result>(headers: Carrier | undefined, run: () => Result): Result {
  const { context, propagation } = (globalThis as { [REGISTRY]?: Registry })[REGISTRY] ?? {}
  if (headers === undefined || context === undefined || propagation === undefined) return run()
  return context.with(propagation.extract(context.active(), headers, GETTER), run)
}
