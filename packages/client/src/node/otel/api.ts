// The one file that names OpenTelemetry's package, an optional peer dependency.
export {
  type Attributes,
  type Baggage,
  type Context,
  type Counter,
  context,
  type Histogram,
  type Link,
  type MeterProvider,
  metrics,
  propagation,
  ROOT_CONTEXT,
  type Span,
  SpanKind,
  SpanStatusCode,
  trace,
} from '@opentelemetry/api'
