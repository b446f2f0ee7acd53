import { otelRegistry } from '../otel-registry.js'
import { messageOf } from '../thrown-value.js'

/** `SpanStatusCode.ERROR` of OpenTelemetry. */
const ERROR_STATUS = 2

/** Runs the function of a step in a span. A step's name often has an id, so it is no part of the span's name. */
export function inStepSpan(name: string, run: () => unknown): unknown {
  const tracer = otelRegistry().trace?.getTracer('@gomq/client')
  if (tracer === undefined) return run()
  return tracer.startActiveSpan('step', { attributes: { 'gomq.step.name': name } }, async (span) => {
    try {
      return await run()
    } catch (error) {
      span.recordException(error instanceof Error ? error : messageOf(error))
      span.setStatus({ code: ERROR_STATUS, message: messageOf(error) })
      throw error
    } finally {
      span.end()
    }
  })
}
