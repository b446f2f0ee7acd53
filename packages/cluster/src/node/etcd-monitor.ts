import type { CoordinatorHealth } from '../coordinator.js'

/** The pause between two checks: while all members answer, and while one does not. */
const CALM_MS = 5_000
const ALERT_MS = 1_000

/** A member is down when it has missed so many checks in a row. One may fall into an election. */
const MISSES_MIN = 3

/** What a member says that is in touch with a majority. */
export interface MemberReport {
  readonly id: string
  readonly members: readonly { readonly id: string; readonly name: string; readonly urls: readonly string[] }[]
  readonly alarms: readonly string[]
}

/** A connection to one address of etcd. */
interface Probe {
  /** Settles within a deadline. */
  report(): Promise<MemberReport>
  close(): unknown
}

/** Asks each member of etcd again and again, because no member says which of the others are down. */
export class EtcdMonitor {
  /** Undefined while no member answers. */
  health: CoordinatorHealth | undefined
  readonly #endpoints: readonly string[]
  readonly #open: (url: string) => Probe
  readonly #probes = new Map<string, Probe>()
  #misses = new Map<string, number>()
  #timer: NodeJS.Timeout
  #isClosed = false

  constructor(endpoints: readonly string[], open: (url: string) => Probe) {
    this.#endpoints = endpoints
    this.#open = open
    this.#timer = setTimeout(() => void this.#check(), ALERT_MS).unref()
  }

  close(): void {
    this.#isClosed = true
    clearTimeout(this.#timer)
    for (const probe of this.#probes.values()) probe.close()
  }

  async #check(): Promise<void> {
    const reports = await this.#ask(this.#endpoints)
    const [first] = reports
    const silent = first === undefined ? [] : await this.#silentOf(first.members, reports)
    // A new broker must not report a member as sound that it has never heard.
    const before = this.health === undefined ? MISSES_MIN : 0
    this.#misses = new Map(silent.map(({ id }) => [id, (this.#misses.get(id) ?? before) + 1]))
    const down = silent.filter(({ id }) => this.#misses.get(id)! >= MISSES_MIN).map(({ name }) => name)
    this.health = first && { members: first.members.length, down, alarms: first.alarms }
    if (!this.#isClosed)
      this.#timer = setTimeout(() => void this.#check(), silent.length > 0 ? ALERT_MS : CALM_MS).unref()
  }

  /** If the endpoints are too few for all members, the addresses that these advertise are asked too. */
  async #silentOf(members: MemberReport['members'], reports: MemberReport[]): Promise<MemberReport['members']> {
    const without = (heard: MemberReport[]) => members.filter(({ id }) => !heard.some((each) => each.id === id))
    if (this.#endpoints.length >= members.length) return without(reports)
    // A password for TLS must not travel without it.
    const hasTls = (url: string) => url.startsWith('https:')
    const urls = members.flatMap(({ urls }) => urls).filter((url) => hasTls(url) === this.#endpoints.some(hasTls))
    const direct = await this.#ask(urls)
    // A majority runs. If fewer answer, their addresses are not for this broker, and silence proves nothing.
    return 2 * without(direct).length < members.length ? without([...reports, ...direct]) : []
  }

  async #ask(urls: readonly string[]): Promise<MemberReport[]> {
    if (this.#isClosed) return []
    const answers = await Promise.allSettled(
      urls.map(async (url) => {
        if (!this.#probes.has(url)) this.#probes.set(url, this.#open(url))
        return this.#probes.get(url)!.report()
      }),
    )
    return answers.flatMap((answer) => (answer.status === 'fulfilled' ? answer.value : []))
  }
}
