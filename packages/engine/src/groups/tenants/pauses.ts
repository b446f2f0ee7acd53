import type { EngineContext } from '../../context/engine-context.js'
import type { Pause, TenantRecord } from '../../state/groups/tenant-limits.js'

/** The pauses that the consumers of a group have asked for: of one tenant, or of the whole group, which is null. */
export class Pauses {
  readonly #context: Pick<EngineContext, 'state'>
  readonly #group: string
  /** Pauses whose record has not committed. They apply at once. */
  readonly #pending = new Map<string | null, number>()
  readonly #unrecorded = new Set<string | null>()
  #lastEndMs = 0

  constructor(context: Pick<EngineContext, 'state'>, group: string) {
    this.#context = context
    this.#group = group
    for (const untilMs of context.state.tenantLimits.pausesOf(group).values())
      this.#lastEndMs = Math.max(this.#lastEndMs, untilMs)
  }

  /** No pause lasts beyond this time. */
  get lastEndMs(): number {
    return this.#lastEndMs
  }

  /** When the pause ends, ms since 1970; not in the future if there is none. */
  untilMsOf(tenant: string | null): number {
    return this.#pending.get(tenant) ?? this.#context.state.tenantLimits.pausesOf(this.#group).get(tenant) ?? 0
  }

  /** Of two pauses the later end counts. */
  add(tenant: string | null, untilMs: number): void {
    if (untilMs <= this.untilMsOf(tenant)) return
    this.#pending.set(tenant, untilMs)
    this.#lastEndMs = Math.max(this.#lastEndMs, untilMs)
    this.#unrecorded.add(tenant)
  }

  /** Must be called when an operator ends a pause. The caller appends the record that says so. */
  handleEnded(tenant: string | null): void {
    this.#pending.delete(tenant)
    this.#unrecorded.delete(tenant)
  }

  /** The record of the pauses since the last call, if there are any. */
  takeRecords(nowMs: number): TenantRecord[] {
    if (this.#unrecorded.size === 0) return []
    const pauses = [...this.#unrecorded].map((tenant): Pause => [tenant, this.untilMsOf(tenant)])
    this.#unrecorded.clear()
    return [{ kind: 'pauses', name: this.#group, atMs: nowMs, pauses }]
  }

  handleCommitted(pauses: readonly Pause[]): void {
    for (const [tenant, untilMs] of pauses) if (this.#pending.get(tenant) === untilMs) this.#pending.delete(tenant)
  }
}
