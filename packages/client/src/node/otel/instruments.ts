import { type Counter, type Histogram, type MeterProvider, metrics } from '@opentelemetry/api'

/** The client metrics of OpenTelemetry's conventions for messaging. */
export interface Instruments {
  readonly sent: Counter
  readonly consumed: Counter
  readonly operationDuration: Histogram
  readonly processDuration: Histogram
}

/** The buckets that the conventions advise, in seconds. */
const DURATION = {
  unit: 's',
  advice: { explicitBucketBoundaries: [0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10] },
}

const byProvider = new WeakMap<MeterProvider, Instruments>()

/**
 * The instruments of the meter provider that is registered now. Unlike a tracer, a meter does not follow a later one.
 */
export function instruments(): Instruments {
  const provider = metrics.getMeterProvider()
  let found = byProvider.get(provider)
  if (found === undefined) {
    const meter = provider.getMeter('@gomq/client')
    const counter = (name: string, description: string) => meter.createCounter(name, { unit: '{message}', description })
    const duration = (name: string, description: string) => meter.createHistogram(name, { ...DURATION, description })
    found = {
      sent: counter('messaging.client.sent.messages', 'Messages that the program has tried to publish.'),
      consumed: counter('messaging.client.consumed.messages', 'Messages that were delivered to the program.'),
      operationDuration: duration('messaging.client.operation.duration', 'Time of a publish or a request.'),
      processDuration: duration('messaging.process.duration', 'Time of the work on a message or a batch.'),
    }
    byProvider.set(provider, found)
  }
  return found
}
