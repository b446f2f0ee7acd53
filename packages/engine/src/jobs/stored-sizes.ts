import type { EngineContext } from '../context/engine-context.js'
import type { SizeName } from '../state/jobs/backlog-sizes.js'
import { NOTHING, type TableUsage } from '../state/usage-by-user.js'

/** The leader's view of one kind of `BacklogSizes`. Each change appends a record, and shows at once. */
export class StoredSizes {
  readonly #context: EngineContext
  readonly #name: SizeName
  #changed: Map<string, TableUsage> | undefined

  constructor(context: EngineContext, name: SizeName) {
    this.#context = context
    this.#name = name
  }

  get all(): ReadonlyMap<string, TableUsage> {
    return this.#changed ?? this.#context.state.backlogSizes.byName[this.#name]
  }

  /** Also forgets the sizes of empty backlogs, whose queues may be deleted. */
  set(backlog: string, size: TableUsage): void {
    const { backlogs } = this.#context.state.jobs.lasting
    for (const other of this.all.keys()) if (backlogs.of(other).count === 0) this.delete(other)
    this.#store(backlog, size)
  }

  delete(backlog: string): void {
    this.#store(backlog, NOTHING)
  }

  clear(): void {
    if (this.all.size > 0) for (const backlog of this.all.keys()) this.delete(backlog)
  }

  #store(backlog: string, size: TableUsage): void {
    const { queue, delivery } = this.#context
    this.#changed ??= new Map(this.all)
    if (size.count === 0) this.#changed.delete(backlog)
    else this.#changed.set(backlog, size)
    queue.appendControl([{ kind: 'backlogSize', name: this.#name, backlog, ...size }], delivery.nowMs)
  }
}
