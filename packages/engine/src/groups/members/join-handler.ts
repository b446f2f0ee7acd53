import {
  ACK_RANGES_MAX,
  baseOffsetOf,
  completeGroupSettings,
  deadLetterTopicOf,
  differingSetting,
  GomqError,
  type GroupSettings,
  type GroupSettingsPart,
  isExpired,
  isOfQueue,
  type Offset,
  PacketType,
  type SessionJoinPacket,
  type StartPosition,
  topicOf,
  validateGroupName,
} from '@gomq/protocol'
import { checkKeepsSettings, checkWorksIn } from '../../access/group-access.js'
import { Principal } from '../../access/principal.js'
import { clientNameOf } from '../../connections/client-name.js'
import type { Connection } from '../../connections/connection.js'
import type { EngineContext } from '../../context/engine-context.js'
import { answerErrors } from '../../context/late-errors.js'
import { SPARSE_READ_BYTES_MAX, STORED_READS_MAX } from '../../limits.js'
import { withoutStatedDefaults } from '../../state/groups/group-defaults.js'
import { historyOf } from '../../state/groups/group-history.js'
import { GroupTopics, topicsOf } from '../../state/groups/group-topics.js'
import type { Group } from '../../state/groups/groups.js'
import { withMergedLimits } from '../../state/groups/merged-limits.js'
import { withAuthor, withoutAuthor } from '../../state/groups/setting-authors.js'
import { changeUnderPins, isPinned, pinnedSettingsOf } from '../../state/groups/setting-pins.js'
import type { ConsumerGroups } from '../consumer-groups.js'
import { becomeOwner } from './first-consumer.js'
import { joinedSettings, returnedSettings } from './joined-settings.js'
import type { Member } from './member.js'
import { settingsForMembers } from './notices.js'

/** The steps that a deferred JOIN has already completed. */
interface JoinProgress {
  /** A stored message before the start of the group; null: there is none; undefined: not searched for yet. */
  readonly passedOver?: number | null
  /** Whether the group has already adopted the program's settings. Another program may have changed them since. */
  readonly isAdopted?: boolean
  /** The topics that the group had before it adopted these settings. */
  readonly topicsBefore?: GroupTopics
}

/**
 * Handles JOIN: makes clients members of groups. The first member creates the group. A client's program that joins
 * later may change the group's settings.
 */
export class JoinHandler {
  readonly #context: EngineContext
  readonly #consumerGroups: ConsumerGroups

  constructor(context: EngineContext, consumerGroups: ConsumerGroups) {
    this.#context = context
    this.#consumerGroups = consumerGroups
  }

  /**
   * Handles JOIN. If the program has not been a member before, the group adopts its settings.
   * @throws GomqError  the client does not become a member
   */
  join(connection: Connection, packet: SessionJoinPacket, nowMs: number, progress: JoinProgress = {}): void {
    const { group: name, subscriptionId } = packet
    validateGroupName(name)
    const membership = this.#consumerGroups.membershipOf(connection, subscriptionId)
    if (membership !== undefined || connection.subscriptions.has(subscriptionId))
      throw new GomqError(
        'SUBSCRIPTION_IN_USE',
        `subscription ${subscriptionId} exists on this connection; choose another number`,
      )
    if (this.#consumerGroups.records.defers(name, this.#later(connection, packet, progress))) return
    const known = this.#context.state.groups.get(name)
    const whole = packet.ownSettings ? { ...packet, settings: withoutAuthor(known, packet.ownSettings) } : packet
    if (known === undefined) this.#create(connection, whole, nowMs, progress)
    else this.#enter(connection, whole, known, nowMs, progress)
  }

  /** Returns a function that continues the JOIN, if the connection still exists. */
  #later(connection: Connection, packet: SessionJoinPacket, progress: JoinProgress): () => void {
    const join = () => this.join(connection, packet, this.#context.delivery.nowMs, progress)
    return () => answerErrors(this.#context, connection.id, packet.requestId, join)
  }

  /** Like {@link #later}, for a JOIN that has made or changed its group. */
  #afterChange(connection: Connection, packet: SessionJoinPacket, progress: JoinProgress): () => void {
    return () => {
      this.#context.notifyEnded(connection, packet)
      this.#later(connection, packet, progress)()
    }
  }

  #create(connection: Connection, packet: SessionJoinPacket, nowMs: number, progress: JoinProgress): void {
    const { group: name, requestId, isSubscriber } = packet
    const { delivery } = this.#context
    // A queue has no jobs before it exists.
    const from = this.#context.jobPort.of(name).rules.ownsMessages
      ? ({ kind: 'offset', offset: delivery.highWatermark } as const)
      : packet.from
    const { records } = this.#consumerGroups
    const principal = new Principal(this.#context.authorizer, connection.identity)
    const owner = isOfQueue(name) ? undefined : principal.user
    const settings = completeGroupSettings(name, { ...packet.settings, owner, labels: null })
    this.#checkPermissions(connection, settings, deadLetterTopicOf(name))
    checkWorksIn(principal, { name, settings })
    if (from.kind === 'time') {
      this.#consumerGroups.findOffset(from.timeMs, (result) =>
        answerErrors(this.#context, connection.id, requestId, () => {
          if ('error' in result) throw GomqError.from(result.error)
          this.join(connection, { ...packet, from: { kind: 'offset', offset: result.offset } }, delivery.nowMs)
        }),
      )
      return
    }
    const position = startOffset(from, delivery)
    // An MQTT subscription always begins with new messages: its client needs no hint about stored ones.
    if (from.kind === 'new' && !isSubscriber) {
      const topics = new GroupTopics({ settings, periods: [] })
      const wants = (topic: string) => topics.levelOf(topic) >= 0
      const exact: SessionJoinPacket = { ...packet, from: { kind: 'offset', offset: position as Offset } }
      this.#findStored(name, wants, delivery.logStartOffset as Offset, position as Offset, (passedOver) =>
        this.#later(connection, exact, { passedOver })(),
      )
      return
    }
    const made = { settings, isPaused: false }
    const first = historyOf(undefined, made, { by: clientNameOf(connection), atMs: nowMs }, progress.passedOver)
    const history = withAuthor(name, undefined, first, 'workers', packet.settings)
    const join = this.#afterChange(connection, packet, progress)
    // An MQTT subscriber gets QoS 0 messages although they are not stored.
    const given = { ...packet.settings, owner: null, ...(isSubscriber && { storeQos0: false }) }
    records.create(name, { ...made, history }, given, position, nowMs, join)
  }

  #enter(connection: Connection, packet: SessionJoinPacket, group: Group, nowMs: number, progress: JoinProgress): void {
    const { group: name, subscriptionId, requestId } = packet
    const { settings } = group
    // An MQTT client then tries another name, so it must be able to tell other topics from a missing permission.
    if (packet.isSubscriber && differingSetting(settings, { filters: packet.settings.filters ?? null }))
      throw new GomqError('INVALID_ARGUMENT', `the group ${JSON.stringify(name)} has other topics; choose another name`)
    // Checked first, because later errors name the topics of the group.
    const principal = new Principal(this.#context.authorizer, connection.identity)
    checkWorksIn(principal, group)
    if (packet.isSubscriber) checkAgreement(name, settings, packet.settings)
    else if (!progress.isAdopted && this.#adopt(connection, packet, group, nowMs)) return
    const adopted = this.#later(connection, packet, { ...progress, isAdopted: true })
    if (becomeOwner(this.#consumerGroups.records, group, principal, nowMs, adopted)) return
    const coordinator = this.#consumerGroups.coordinatorOf(name) ?? this.#consumerGroups.begin(group, nowMs)
    const older = coordinator.connectionOf(packet.member)
    if (older !== undefined && older !== connection)
      this.#context.disconnect(older, 'CONNECTION_LOST', 'the client has connected again', nowMs)
    if (!coordinator.holders.claims.knowsClaimed(packet, adopted)) return
    this.#consumerGroups.idling.handleJoin(name, nowMs)
    const { member, lost } = coordinator.holders.claims.admit(connection, packet, nowMs)
    this.#consumerGroups.enroll(connection, subscriptionId, { member, coordinator })
    this.#context.send(connection.id, {
      type: PacketType.JOINED,
      requestId,
      subscriptionId,
      settings: settingsForMembers(name, settings),
      isKept: member.memberId !== undefined,
      expectsBegin: member.reportsStarts || null,
      lost: lost.length === 0 ? null : lost.slice(0, 2 * ACK_RANGES_MAX),
      passedOver: (progress.passedOver ?? null) as Offset | null,
      mayFetchAhead: coordinator.notices.mayFetchAhead,
      setByWorkers: group.history?.setBy?.workers.filter((each) => each !== 'keep.done.ms' && !isPinned(group, each)),
    })
    coordinator.join(member, lost.slice(2 * ACK_RANGES_MAX), packet.lastDispatchId ?? undefined)
    this.#consumerGroups.losses.notify(name)
    if (progress.topicsBefore !== undefined) this.#notifyPassedOver(member, group, progress.topicsBefore)
  }

  /** Tells a member if the topics that it has added to its group begin after some of their stored messages. */
  #notifyPassedOver(member: Member, group: Group, before: GroupTopics): void {
    const { connection, id: subscriptionId } = member
    const after = topicsOf(group)
    const starts = group.periods
      .at(-1)
      ?.spans.flatMap(([filter, , from]) => (before.hasFilter(filter) ? [] : from || []))
    if (!starts?.length) return
    const isAdded = (topic: string) =>
      after.levelOf(topic) >= 0 && before.levelOf(topic) < 0 && before.leftAtMsOf(topic) === undefined
    const [from, end] = [this.#context.delivery.logStartOffset as Offset, Math.min(...starts) as Offset]
    this.#findStored(group.name, isAdded, from, end, (offset) => {
      const membership = this.#consumerGroups.membershipOf(connection, subscriptionId)
      if (offset !== null && membership?.member === member)
        membership.coordinator.notices.send(member, { passedOver: offset as Offset })
    })
  }

  /**
   * Applies the settings of the joining program to the group.
   * @returns whether the settings change; if so, the program joins when the change has committed
   */
  #adopt(connection: Connection, packet: SessionJoinPacket, group: Group, nowMs: number): boolean {
    const { name, settings, isPaused } = group
    const { records } = this.#consumerGroups
    const coordinator = this.#consumerGroups.coordinatorOf(name)
    const { settings: wanted, pins } = changeUnderPins(name, pinnedSettingsOf(group), (covered) => {
      const own = this.#settingsAfter(packet, { ...group, settings: covered })
      // The topic gets dead letters once its pin is removed.
      if (isPinned(group, 'deadLetterTopic')) this.#checkPermissions(connection, own, covered.deadLetterTopic)
      return own
    })
    const changed = historyOf(
      group,
      { settings: wanted, isPaused, pins },
      { by: clientNameOf(connection), atMs: nowMs },
    )
    const signed = withAuthor(name, group, changed, 'workers', packet.settings)
    const { maxAttempts } = packet.settings
    const merged = withMergedLimits(name, group, { settings: wanted, history: signed }, { maxAttempts })
    const history = withoutStatedDefaults(group, merged, { ...packet.settings, owner: null })
    if (history === undefined) return false
    // A move of jobs writes labels without making JOINs wait.
    const latest = records.latest(name)!.settings
    if (JSON.stringify(latest.labels) !== JSON.stringify(settings.labels))
      return this.#adopt(connection, packet, { ...group, settings: latest }, nowMs)
    this.#checkPermissions(connection, wanted, settings.deadLetterTopic)
    checkKeepsSettings(new Principal(this.#context.authorizer, connection.identity), group, wanted)
    // Members of an earlier leader may return and still need these topics.
    const losesTopics = packet.claims == null && settings.filters.some((filter) => !wanted.filters.includes(filter))
    const again = this.#later(connection, packet, {})
    if (losesTopics && (coordinator ?? this.#consumerGroups.begin(group, nowMs)).waitsForReturn(nowMs, again))
      return true
    const newFrom = packet.from.kind === 'earliest' ? this.#context.delivery.logStartOffset : undefined
    const join = this.#afterChange(connection, packet, { isAdopted: true, topicsBefore: topicsOf(group) })
    records.changeSettings(name, { settings: wanted, isPaused, history }, { isOperator: false, newFrom }, nowMs, join)
    return true
  }

  /** The settings that the group gets when this client joins. */
  #settingsAfter({ settings, filters }: SessionJoinPacket, group: Group): GroupSettings {
    const { delivery } = this.#context
    const coordinator = this.#consumerGroups.coordinatorOf(group.name)
    const said = settings.filters == null ? { ...settings, ...returnedSettings(group, filters ?? []) } : settings
    // Workers over HTTP cannot name topics, so they take all, also between their requests.
    const keepsAll = coordinator?.holders.hasHttpWorkers(delivery.nowMs)
    const others = keepsAll ? [{ filters: undefined }] : [...(coordinator?.members ?? [])]
    // Only an operator sets the owner and the labels.
    return joinedSettings(group.name, group, { ...said, owner: null, labels: null }, others)
  }

  /**
   * Checks whether the client may create or change a group with these settings.
   * @param deadLetterTopic  the topic to which the group may always publish
   * @throws GomqError NOT_AUTHORIZED, or the error of the authorizer
   */
  #checkPermissions({ identity }: Connection, settings: GroupSettings, deadLetterTopic: string): void {
    const principal = new Principal(this.#context.authorizer, identity)
    for (const filter of settings.filters) principal.reads(filter)
    // Without this check, the client could use dead letters to publish to a topic for which it has no permission.
    if (settings.deadLetterTopic !== deadLetterTopic) principal.publishes(settings.deadLetterTopic)
  }

  /**
   * Searches for a stored message of the wanted topics in [from, end).
   * @param then  gets its offset; null: there is none, or the search would take too long
   */
  #findStored(
    group: string,
    wants: (topic: string) => boolean,
    from: Offset,
    end: Offset,
    then: (offset: number | null) => void,
    readsLeft: number = STORED_READS_MAX,
  ): void {
    if (from >= end || readsLeft === 0) return then(null)
    const { state, delivery } = this.#context
    this.#consumerGroups.read(from, SPARSE_READ_BYTES_MAX, wants, (result) => {
      // The start of the log may have moved. In that case the messages are gone.
      if ('error' in result) return then(null)
      const found = result.batches.find(
        (batch) =>
          !isExpired(batch, delivery.nowMs) &&
          !state.isDead(topicOf(batch), batch) &&
          // A new group gets its jobs, wherever it begins.
          !this.#context.jobPort.of(group).hasOpen(baseOffsetOf(batch), baseOffsetOf(batch) + 1),
      )
      if (found === undefined) this.#findStored(group, wants, result.nextOffset, end, then, readsLeft - 1)
      else then(baseOffsetOf(found) < end ? baseOffsetOf(found) : null)
    })
  }
}

/** @throws GomqError INVALID_ARGUMENT  the client's settings differ from the group's */
function checkAgreement(name: string, settings: GroupSettings, said: GroupSettingsPart): void {
  const differing = differingSetting(settings, said)
  if (differing !== undefined)
    throw new GomqError(
      'INVALID_ARGUMENT',
      `the group ${JSON.stringify(name)} has the ${differing} ${JSON.stringify(settings[differing])}, and this consumer says ${JSON.stringify(said[differing])}; leave it out, or change the group`,
    )
}

/**
 * The offset at which a new group begins, never below the start of the log.
 * @throws GomqError OFFSET_OUT_OF_RANGE
 */
function startOffset(from: StartPosition, { highWatermark, logStartOffset }: EngineContext['delivery']): number {
  if (from.kind === 'earliest') return logStartOffset
  if (from.kind !== 'offset') return highWatermark
  if (from.offset <= highWatermark) return Math.max(from.offset, logStartOffset)
  throw new GomqError(
    'OFFSET_OUT_OF_RANGE',
    `offset ${from.offset} is outside the log, ${logStartOffset} to ${highWatermark}; start from one in it, from 'earliest' or from 'new'`,
  )
}
