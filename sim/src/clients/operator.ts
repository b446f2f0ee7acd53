import type { Broker } from '@gomq/broker'
import { GomqError, RETENTION_DEFAULTS, type RetentionPolicy } from '@gomq/protocol'
import type { PolicyCall } from '../history.js'
import { Caller } from './caller.js'

/** Topics with retention policies. */
export const GOVERNED_TOPICS: readonly string[] = ['r/a', 'r/b', 'k/a', 'k/b', 'q/b', 'q/c']

/** A topic whose own policy keeps everything, although a wider one does not. */
export const KEPT_TOPIC = 'r/kept'

/** Stores, changes and removes policies of {@link GOVERNED_TOPICS}, one call after another. */
export class Operator extends Caller {
  /** The expected policy by filter; null: none, undefined: unknown. */
  readonly #expected = new Map<string, RetentionPolicy | null | undefined>()

  /** Reports stored policies that differ from the changes that the broker confirmed. */
  verify(broker: Broker): void {
    const found = new Map(broker.retentionRules().rules.map(({ policy }) => [policy.filter, policy]))
    for (const [filter, policy] of this.#expected) {
      const there = found.get(filter) ?? null
      if (policy !== undefined && JSON.stringify(there) !== JSON.stringify(policy))
        this.world.report('policies stay', `${JSON.stringify(there)} in place of ${JSON.stringify(policy)}`)
    }
  }

  protected pauseMs(): number {
    return 20 + this.random.below(600)
  }

  protected call(broker: Broker): void {
    const { random } = this
    if (this.#expected.get(KEPT_TOPIC) == null) {
      this.#change(broker, KEPT_TOPIC, { filter: KEPT_TOPIC, ...RETENTION_DEFAULTS })
      return
    }
    const filter = random.pick(['r/#', 'r/#', 'r/a', 'r/b', 'k/+', 'k/+', 'k/a', 'q/#', 'q/#'])
    this.#change(broker, filter, random.chance(0.2) ? null : this.#policyFor(filter))
  }

  #policyFor(filter: string): RetentionPolicy {
    const { random } = this
    const policy = { filter, ...RETENTION_DEFAULTS }
    if (filter.startsWith('q'))
      return { ...policy, isAckedRemoved: true, ...(random.chance(0.3) && { keepAckedMs: 500 + random.below(3_000) }) }
    if (filter.startsWith('k')) return { ...policy, isCompacted: true, tombstoneMs: random.pick([0, 500, 2_000]) }
    return {
      ...policy,
      maxCount: random.chance(0.6) ? 5 + random.below(60) : null,
      maxBytes: random.chance(0.3) ? 4_000 + random.below(20_000) : null,
      maxAgeMs: random.chance(0.2) ? 1_000 + random.below(4_000) : null,
    }
  }

  #change(broker: Broker, filter: string, policy: RetentionPolicy | null): void {
    const { history, trace } = this.world
    const call: PolicyCall = { filter, policy, outcome: 'pending' }
    history.policies.push(call)
    const before = this.#expected.get(filter)
    this.#expected.set(filter, undefined)
    const settle = (outcome: 'ok' | 'fail' | 'info', what: string) => {
      call.outcome = outcome
      trace.add('operator', `${policy === null ? `remove ${filter}` : `put ${JSON.stringify(policy)}`} ${what}`)
      if (outcome === 'ok') this.#expected.set(filter, policy)
      this.callLater()
    }
    const done = broker.command(({ policies }, nowMs) =>
      policy === null ? policies.remove(filter, nowMs) : policies.put(policy, nowMs),
    )
    this.watch(
      broker,
      done,
      () => settle('ok', 'done'),
      (error) => {
        if (!(error instanceof GomqError) || error.code !== 'NO_SUCH_POLICY') return settle('info', String(error))
        if (before !== null && before !== undefined)
          this.world.report('policies stay', `${filter} had a policy, and now it has none`)
        // If the policy was unknown before this call, it stays unknown: an earlier call may still take effect.
        this.#expected.set(filter, before === null ? null : undefined)
        settle('fail', error.code)
      },
    )
  }
}
