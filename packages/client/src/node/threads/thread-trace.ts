import { type Carrier, otelRegistry } from '../otel-registry.js'

const GETTER = {
  keys: (carrier: Carrier) => Object.keys(carrier),
  get: (carrier: Carrier, key: string) => carrier[key],
}

/**
 * Calls `run` in the trace that the headers name. Without headers, or without an SDK in this thread, it just calls it.
 */
export function inTrace<Result>(headers: Carrier | undefined, run: () => Result): Result {
  const { context, propagation } = otelRegistry()
  if (headers === undefined || context === undefined || propagation === undefined) return run()
  return context.with(propagation.extract(context.active(), headers, GETTER), run)
}
