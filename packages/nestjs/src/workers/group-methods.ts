import type { GroupMessage, WorkHandler } from '@gomq/client'
import { type BatchEnds, endsOfBatch } from '@gomq/client/internal'
import type { Handler, NamedHandler } from './decorators.js'
import { MethodLimits } from './method-limits.js'
import { areRivals, overlap, shareTopic } from './start-checks.js'

/** A handler and the function that handles its messages. */
interface Method extends NamedHandler {
  readonly handle: WorkHandler
}

/**
 * The methods of an application. A group gives each message to one worker. So if several methods of a group name the
 * message's topic, the worker that gets the message calls them all, in the order in which they were found. It does so
 * also if their own workers have not started or have ended, because its acknowledgement counts for them all.
 */
export class GroupMethods {
  /** `sharing` has the methods that may want the same messages, including the method itself. */
  readonly #methods = new Map<Method, { readonly sharing: Method[]; readonly limits: MethodLimits }>()

  /** Adds a method for good. Adding it again does nothing. */
  add(method: Method): void {
    if (this.#methods.has(method)) return
    const sharing = [...this.#methods.keys()].filter((other) => areRivals(other, method) && shareTopic(other, method))
    for (const other of sharing) this.#methods.get(other)!.sharing.push(method)
    this.#methods.set(method, {
      sharing: [...sharing, method],
      limits: new MethodLimits(method.options, (work) =>
        Array.isArray(work) ? endsOfBatch(work, (batch) => method.handle(batch as never)) : method.handle(work),
      ),
    })
  }

  /** The options and the handler for the worker of a method that was added. */
  workerOf(method: Method): Pick<Method, 'options' | 'handle'> {
    const { sharing, limits } = this.#methods.get(method)!
    // The worker's time limit would include the other methods, and the wait for them.
    const { timeoutMs: _, ...untimed } = method.options
    return {
      options: sharing.length > 1 && limits.timeoutMs !== undefined ? untimed : method.options,
      handle: (work) => (sharing.length === 1 ? method.handle(work) : this.#callAll(method, sharing, work)),
    }
  }

  /** A message has the first result that a method returns for it. No method gets it after it has failed. */
  async #callAll(own: Method, sharing: readonly Method[], work: GroupMessage | GroupMessage[]): Promise<unknown> {
    const called = new Map<unknown, GroupMessage[]>()
    const ends = new Map<GroupMessage, BatchEnds[number]>([work].flat().map((each) => [each, fulfilled(undefined)]))
    const note = (message: GroupMessage, end: BatchEnds[number]) => {
      const earlier = ends.get(message)!
      if (end.status === 'rejected' || (earlier.status === 'fulfilled' && earlier.value == null)) ends.set(message, end)
    }
    for (const method of sharing) {
      const before = called.get(method.identity) ?? []
      const wants = (each: GroupMessage) => !before.includes(each) && (method === own || names(method, each))
      const messages = [work].flat().filter((each) => wants(each) && ends.get(each)!.status === 'fulfilled')
      called.set(method.identity, [...before, ...messages])
      for (const each of callsOf(method, messages)) {
        const returned = await this.#methods.get(method)!.limits.call(each)
        if (!Array.isArray(each)) note(each, fulfilled(returned))
        else for (const [i, end] of ((returned ?? []) as BatchEnds).entries()) note(each[i]!, end)
      }
    }
    if (Array.isArray(work)) return [...ends.values()]
    const end = ends.get(work)!
    if (end.status === 'rejected') throw end.reason
    return end.value
  }
}

function fulfilled(value: unknown): BatchEnds[number] {
  return { status: 'fulfilled', value }
}

function names({ filters }: Handler, { topic }: GroupMessage): boolean {
  return [filters].flat().some((filter) => overlap(String(filter), topic))
}

/** What each call of the method gets: a message, or a batch of at most its own size. */
function callsOf({ options: { batch } }: Handler, messages: GroupMessage[]): (GroupMessage | GroupMessage[])[] {
  if (typeof batch !== 'object' || batch === null) return messages
  return messages.flatMap((_, index) => (index % batch.size === 0 ? [messages.slice(index, index + batch.size)] : []))
}
