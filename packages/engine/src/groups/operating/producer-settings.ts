import { type GroupSettings, type GroupSettingsPart, queueTopics } from '@gomq/protocol'
import { checkSetsGroup } from '../../access/group-access.js'
import type { Principal } from '../../access/principal.js'
import { PRODUCER_SETTING_PAUSE_MS } from '../../limits.js'
import type { KnownGroup } from '../../state/groups/group-history.js'
import { ignoredOf, isStated } from '../../state/groups/setting-authors.js'

/**
 * Chooses which of a producer's settings become those of its queue (docs/decisions/0122). None do unless its user may
 * call `queue.set`. The defaults of its jobs never do.
 */
export class ProducerSettings {
  /** By queue: when producers have changed a setting of late, by its name and value. */
  readonly #changedAtMs = new Map<string, Map<string, number>>()

  /** The settings with which a producer creates a queue. @throws GomqError NOT_AUTHORIZED */
  ofNewQueue(name: string, given: GroupSettingsPart, principal: Principal): GroupSettingsPart {
    const { keep } = given
    const limits = keep && { ...keep, done: { count: keep.done?.count } }
    return permitted(name, undefined, { ...forWholeQueue(given), keep: limits }, principal)
  }

  /**
   * The settings that a producer changes in an existing queue. `keep` is never among them, because it removes jobs.
   * @throws GomqError NOT_AUTHORIZED
   */
  takeChange(
    name: string,
    queue: KnownGroup,
    given: GroupSettingsPart,
    principal: Principal,
    nowMs: number,
  ): GroupSettingsPart {
    const own = forWholeQueue(given)
    const textOf = (setting: keyof GroupSettings) => `${setting} ${JSON.stringify(own[setting])}`
    const isRecent = (atMs = Number.NEGATIVE_INFINITY) => nowMs - atMs < PRODUCER_SETTING_PAUSE_MS
    const known = this.#changedAtMs.get(name)
    const names = ignoredOf(queue, own).filter((each) => !isStated(queue, each) && !isRecent(known?.get(textOf(each))))
    if (names.length === 0) return {}
    const change = permitted(name, queue, Object.fromEntries(names.map((each) => [each, own[each]])), principal)
    const recent = new Map(known?.entries().filter(([, atMs]) => isRecent(atMs)))
    for (const each of names) if (each in change) recent.set(textOf(each), nowMs)
    this.#changedAtMs.set(name, recent)
    return change
  }

  handleDeleted(name: string): void {
    this.#changedAtMs.delete(name)
  }
}

function forWholeQueue(given: GroupSettingsPart): GroupSettingsPart {
  return { ...given, maxAttempts: null, retry: null, maxInterruptions: null, keep: null, owner: null, labels: null }
}

/** A refusal would stop the producers that share their settings with a worker, and are deployed before it. */
function permitted(
  name: string,
  queue: KnownGroup | undefined,
  settings: GroupSettingsPart,
  principal: Principal,
): GroupSettingsPart {
  const { filters } = queueTopics(name)
  if (!principal.mayManage(filters)) return {}
  checkSetsGroup(principal, name, queue?.settings, { deadLetterTopic: settings.deadLetterTopic ?? undefined }, filters)
  return settings
}
