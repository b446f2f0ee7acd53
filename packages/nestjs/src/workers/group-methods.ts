import type { GroupMessage, WorkHandler } from '@gomq/client'
import type { Handler } from './decorators.js'
import { overlap, shareTopic } from './start-checks.js'

/** A handler and the function that handles its messages. */
interface Method extends Handler {
  readonly label: string
  readonly handle: WorkHandler
}

/**
 * The running methods of an application. A group gives each message to one worker. So if several methods of a group
 * name the message's topic, the worker that gets the message calls them all, in the order in which they were found.
 */
export class GroupMethods {
  /** For each method, those that may want the same messages, including itself. */
  readonly #sharing = new Map<Method, Method[]>()

  /** @returns the handler for the method's worker */
  add(method: Method): WorkHandler {
    const sharing: Method[] = []
    for (const [other, ofOther] of this.#sharing) {
      const isOfGroup = other.options.group === method.options.group && other.options.client === method.options.client
      if (!isOfGroup || other.label === method.label || !shareTopic(other, method)) continue
      sharing.push(other)
      ofOther.push(method)
    }
    sharing.push(method)
    this.#sharing.set(method, sharing)
    return (work) => (sharing.length === 1 ? method.handle(work) : this.#callAll(method, sharing, work))
  }

  delete(method: Method): void {
    this.#sharing.delete(method)
  }

  /** @returns the first result of a method that takes the work in the form in which it came */
  async #callAll(own: Method, sharing: readonly Method[], work: GroupMessage | GroupMessage[]): Promise<unknown> {
    const called = new Map<string, GroupMessage[]>()
    let result: unknown
    for (const method of sharing) {
      if (method !== own && !this.#sharing.has(method)) continue
      // A method may have several decorators, and its class several instances.
      const before = called.get(method.label) ?? []
      const messages = [work].flat().filter((each) => !before.includes(each) && (method === own || names(method, each)))
      called.set(method.label, [...before, ...messages])
      const isBatch = typeof method.options.batch === 'object' && method.options.batch !== null
      for (const each of isBatch && messages.length > 0 ? [messages] : messages) {
        const returned = await method.handle(each as GroupMessage)
        if (isBatch === Array.isArray(work)) result ??= returned
      }
    }
    return result
  }
}

function names({ filters }: Handler, { topic }: GroupMessage): boolean {
  return [filters].flat().some((filter) => overlap(String(filter), topic))
}
