import { type Baggage, type Context, type Link, propagation, ROOT_CONTEXT, trace } from '@opentelemetry/api'
import type { Message } from '../subscribing/message.js'

/**
 * The headers that carry a context: one object for the trace, and one for the baggage. The registered propagators
 * choose the names.
 */
export function headersOf(context: Context): Record<'trace' | 'baggage', Record<string, string>> {
  const headers = { trace: {}, baggage: {} }
  propagation.inject(propagation.deleteBaggage(context), headers.trace)
  if (propagation.getBaggage(context) !== undefined) propagation.inject(trace.deleteSpan(context), headers.baggage)
  return headers
}

/** Returns `outer` with the publisher's span and baggage, which are read from the headers of the message. */
export function publishedIn(message: Message, outer: Context = ROOT_CONTEXT): Context {
  try {
    return propagation.extract(outer, message.headers ?? {})
  } catch {
    // A record that cannot be decoded has no headers. The program finds out when it reads the value.
    return outer
  }
}

/**
 * Returns `outer` with the entries of baggage that all of these publishers have sent. Other entries of `outer` stay.
 */
export function withBaggageOf(published: readonly Context[], outer: Context): Context {
  const [first, ...others] = published.map((each) => propagation.getBaggage(each))
  const shared = first
    ?.getAllEntries()
    .filter(([name, { value }]) => others.every((other) => other?.getEntry(name)?.value === value))
  if (shared === undefined || shared.length === 0) return outer
  const own: Baggage | undefined = propagation.getBaggage(outer)
  const entries = Object.fromEntries([...(own?.getAllEntries() ?? []), ...shared])
  return propagation.setBaggage(outer, propagation.createBaggage(entries))
}

/** One link for each span that published some of the messages. */
export function linksTo(published: readonly Context[]): Link[] {
  const links = new Map<string, Link>()
  for (const each of published) {
    const spanContext = trace.getSpanContext(each)
    if (spanContext !== undefined) links.set(spanContext.spanId, { context: spanContext })
  }
  return [...links.values()]
}
