import type { Trouble } from '@gomq/api'
import { queueOf } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import { RecentGrowth } from '../../../measuring/recent-growth.js'
import { statsOf } from '../../../measuring/stats.js'
import { type SubscriptionWait, subscriptionWaits } from '../clients/subscription-waits.js'
import { type MeasuredName, measure } from '../groups/measured-group.js'
import { LagCounter } from '../lag-counter.js'
import { LongWork } from '../long-work.js'
import {
  type AlertRule,
  BROKER_RULES,
  type BrokerFacts,
  GROUP_RULES,
  SUBSCRIPTION_BEHIND,
  UNREAD,
} from './alert-rules.js'

/** Most names of groups that do not exist at which one check stops. Each job may name another. */
const MISSING_GROUPS_MAX = 1_000
/** A publish that takes longer is slow. It is a bound of the histogram. */
const SLOW_SEC = 0.5
/** The alerts of the disk name a subscription that has been away for so many milliseconds. */
const ABSENT_MS = 3_600_000

/** An alert of a group or subscription. */
export interface ReaderAlert {
  readonly alert: Trouble
  /** A user needs the permissions to these topics to see it. */
  readonly filters: readonly string[]
  /** Of a subscription. */
  readonly owner?: { readonly user: string | null; readonly clientId: string }
}

/** Applies the rules of alerts to a broker. It remembers what the rules need of the last minutes. */
export class AlertMonitor {
  readonly #broker: Broker
  readonly #certificates: { readonly endMs: number | undefined } | undefined
  readonly #attempts = new RecentGrowth(600_000)
  readonly #publishes = new RecentGrowth(300_000)
  readonly #losses = new RecentGrowth(3_600_000)
  /** Since when each rule about the broker has held, by its kind. */
  readonly #sinceMs = new Map<string, number>()
  #last: readonly ReaderAlert[] = []
  #check: Promise<readonly ReaderAlert[]> | undefined
  #nextCheck: Promise<readonly ReaderAlert[]> | undefined

  constructor(broker: Broker, certificates?: { readonly endMs: number | undefined }) {
    this.#broker = broker
    this.#certificates = certificates
  }

  /** The alerts of the broker now, and those that the last look at all groups has found. It costs next to nothing. */
  known(): Trouble[] {
    const ofReaders = this.#broker.state === 'serving' ? this.#last : []
    return [...this.ofBroker(), ...ofReaders.map(({ alert }) => alert)]
  }

  /** The alerts that are about no group, the worst first. */
  ofBroker(): Trouble[] {
    const facts = this.#brokerFacts()
    return BROKER_RULES.flatMap((rule) => {
      const { kind, subject, forMs = 0 } = rule
      const text = rule.textOf(facts)
      if (text === false) this.#sinceMs.delete(kind)
      else if (!this.#sinceMs.has(kind)) this.#sinceMs.set(kind, facts.nowMs)
      const isDue = text !== false && (forMs === 0 || facts.nowMs - this.#sinceMs.get(kind)! >= forMs)
      return isDue ? alertOf(rule, subject, null, text) : []
    })
  }

  /**
   * Lists the alerts of all groups and subscriptions, the worst first. Calls that come during a check share the next.
   * @throws GomqError NOT_LEADER, NO_LEADER
   */
  ofReaders(): Promise<readonly ReaderAlert[]> {
    if (this.#check === undefined) return (this.#check = this.#checkAll().finally(() => (this.#check = undefined)))
    const again = () => {
      this.#nextCheck = undefined
      return this.ofReaders()
    }
    return (this.#nextCheck ??= this.#check.then(again, again))
  }

  /** @throws GomqError NOT_LEADER, NO_LEADER */
  async ofGroup(name: string, lags: LagCounter = new LagCounter(this.#broker)): Promise<ReaderAlert[]> {
    return this.#alertsOf(await measure(this.#broker, name, lags))
  }

  async #checkAll(): Promise<readonly ReaderAlert[]> {
    const { listing } = this.#broker
    const [lags, work] = [new LagCounter(this.#broker), new LongWork()]
    const found: ReaderAlert[] = []
    const names = new Set(listing.groupNames())
    const countMax = names.size + MISSING_GROUPS_MAX
    for (const name of listing.groupNamesOfJobs()) {
      if (work.isPauseDue) await work.pause()
      if (listing.jobsWithoutGroup(name) !== undefined && names.add(name).size === countMax) break
    }
    for (const name of names) {
      if (work.isPauseDue) await work.pause()
      found.push(...(await this.ofGroup(name, lags)))
    }
    const alerts = GROUP_RULES.flatMap(({ kind }) => found.filter(({ alert }) => alert.kind === kind))
    for (const wait of (await subscriptionWaits(this.#broker)).behind) {
      if (work.isPauseDue) await work.pause()
      alerts.push(...alertsOfSubscription(wait))
    }
    return (this.#last = alerts)
  }

  #alertsOf({ name, group, jobs }: MeasuredName): ReaderAlert[] {
    const queue = queueOf(name)
    const start = queue === undefined ? `the group ${name}` : `the queue ${queue}`
    if (group === undefined) {
      const text = UNREAD.textOf({ jobs })
      if (text === false) return []
      return [{ alert: alertOf(UNREAD, 'missingGroup', name, `${start} ${text}`), filters: [jobs!.unreadTopic!] }]
    }
    const nowMs = this.#broker.nowMs()
    const { counts, settings } = group.view
    const recent = (what: 'done' | 'failed') => this.#attempts.of(`${what} ${name}`, counts[what], nowMs)
    const facts = {
      ...group,
      jobs,
      nowMs,
      logFault: this.#broker.logFault,
      attempts: { done: recent('done'), failed: recent('failed') },
    }
    return GROUP_RULES.flatMap((rule) => {
      const text = rule.textOf(facts)
      if (text === false) return []
      const alert = alertOf(rule, queue === undefined ? 'group' : 'queue', name, `${start} ${text}`)
      return { alert, filters: settings.filters }
    })
  }

  #brokerFacts(): BrokerFacts {
    const stats = statsOf(this.#broker)
    const { outage, logFault, cluster, archive, clientMeasures } = this.#broker
    const nowMs = this.#broker.nowMs()
    const seconds = clientMeasures?.publishTimes.seconds
    const recent = (name: string, total = 0) => this.#publishes.of(name, total, nowMs)
    return {
      nowMs,
      stats,
      outage,
      logFault,
      cluster,
      archiveError: archive?.progress.error,
      certificateEndMs: this.#certificates?.endMs,
      publishes: { all: recent('all', seconds?.count), slow: recent('slow', seconds?.countAbove(SLOW_SEC)) },
      expired: this.#losses.of('expired', stats.expiredSubscriptions ?? 0, nowMs),
      absentReader: () =>
        this.#broker.state === 'serving' ? this.#broker.listing.absentReader(nowMs - ABSENT_MS) : undefined,
      droppedEarly: this.#losses.of('dropped', stats.jobsDroppedEarly ?? 0, nowMs),
    }
  }
}

function alertsOfSubscription(wait: SubscriptionWait): ReaderAlert[] {
  const { clientId, user, name, filters } = wait
  const text = SUBSCRIPTION_BEHIND.textOf(wait)
  if (text === false) return []
  const subscription = { clientId, ...(user !== null && { user }), name }
  return [{ alert: { ...alertOf(SUBSCRIPTION_BEHIND, 'broker', null, text), subscription }, filters, owner: wait }]
}

function alertOf(
  { kind, alert, isCritical }: AlertRule<never>,
  subject: Trouble['subject'],
  group: string | null,
  text: string,
): Trouble {
  const sentence = `${text.charAt(0).toUpperCase()}${text.slice(1)}.`
  return { kind, severity: isCritical ? 'critical' : 'warning', subject, group, text: sentence, alert }
}
