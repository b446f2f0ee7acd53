import { queueMicrotask } from '@gomq/protocol/node'
import { callback, closest, refuse } from './options/option-rules.js'

/** The listeners of events, by the events' names. */
type EventsOf<Events> = { readonly [E in keyof Events]?: (info: never) => void }

/** The listeners of a client or a worker. */
export class Listeners<Events extends EventsOf<Events>> {
  readonly #byEvent: ReadonlyMap<keyof Events, Set<(info: never) => void>>

  /** @param names  the names of all events */
  constructor(names: readonly (keyof Events)[]) {
    this.#byEvent = new Map(names.map((name) => [name, new Set()]))
  }

  /**
   * Adds a listener. Returns a function that removes it.
   *
   * @throws GomqError INVALID_ARGUMENT  there is no such event
   */
  add<E extends keyof Events>(event: E, listener: Events[E]): () => void {
    const listeners = this.#byEvent.get(event)
    if (listeners === undefined) {
      const names = [...this.#byEvent.keys()].map(String)
      const meant = typeof event === 'string' ? closest(event, names) : undefined
      refuse('the event', event, meant === undefined ? `one of ${names.join(', ')}` : `'${meant}'`)
    }
    if (!callback.accepts(listener)) refuse(`the listener of '${String(event)}'`, listener, callback.expected)
    listeners.add(listener!)
    return () => void listeners.delete(listener!)
  }

  has(event: keyof Events): boolean {
    return this.#byEvent.get(event)!.size > 0
  }

  /**
   * Calls the listeners of an event. If one throws, that is a bug of the program: the error becomes an uncaught
   * exception, and the other listeners are still called.
   */
  emit<E extends keyof Events>(event: E, info: Parameters<NonNullable<Events[E]>>[0]): void {
    for (const listener of [...this.#byEvent.get(event)!]) {
      try {
        listener(info as never)
      } catch (error) {
        queueMicrotask(() => {
          throw error
        })
      }
    }
  }
}
