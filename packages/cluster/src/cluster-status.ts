import { type Epoch, FEATURE_LEVEL_MIN, type Offset } from '@gomq/protocol'
import type { BrokerAddresses, ClusterView, Replica as Copy, RegisteredBroker } from './cluster-view.js'
import { weaknessOf } from './core/disk-condition.js'
import { absentMembersOf } from './core/members.js'
import { tooOldWarning } from './core/old-brokers.js'
import type { LinkId } from './core/ready.js'
import type { Replica } from './core/replica.js'
import { includesReplica, isSameReplica } from './core/same-replica.js'
import { coordinatorErrorOf, type OutageFacts, outageOf } from './outage.js'
import type { BrokerStatus, ClusterStatus } from './replication.js'

type RegisteredLevels = Pick<RegisteredBroker, 'featureLevelMax' | 'featureLevelReadable'>

/** The facts from which a status is computed. */
export interface StatusFacts extends OutageFacts, RegisteredLevels {
  readonly addresses: BrokerAddresses
  readonly version: string
  readonly startedAtMs: number | undefined
  /** What the member at each link has said of its scrubs. */
  readonly scrubbedTo?: ReadonlyMap<LinkId, number>
}

/** The cluster as this broker sees it at `nowMs` (monotonic clock). */
export function statusOf(facts: StatusFacts, nowMs: number): ClusterStatus {
  const { replica, log } = facts
  const view = replica?.view
  const outage = outageOf(facts, nowMs)
  const brokers = brokersOf(facts, view)
  const isWithoutEtcd = replica?.mayAcknowledge(nowMs) === true && !replica.lease.isValid(nowMs)
  const etcdError = coordinatorErrorOf(facts)
  const absence = [absenceOf(brokers, view), withoutEtcdOf(brokers)].filter(Boolean).join('; ') || undefined
  const etcdProblem = isWithoutEtcd
    ? `the cluster cannot fail over, and stops if a broker does; repair etcd before you restart one: ${etcdError ?? 'etcd does not renew the lease'}`
    : etcdError
  return {
    clusterUuid: replica?.records.current.clusterUuid ?? '',
    replicas: view?.cluster?.replicas ?? facts.replicas,
    epoch: replica?.epoch ?? (0 as Epoch),
    role: replica?.role ?? 'joining',
    leaderId: replica?.leadership === undefined ? replica?.otherLeader?.id : facts.id,
    highWatermark: log.highWatermark,
    brokers,
    outage,
    ...(isWithoutEtcd && { isWithoutEtcd }),
    problem:
      outage?.reason ??
      etcdProblem ??
      tooOldWarning(view, facts.id) ??
      warningOf(replica) ??
      absence ??
      weakDisksOf(replica),
  }
}

function brokersOf(facts: StatusFacts, view: ClusterView | undefined): BrokerStatus[] {
  const { replica } = facts
  const self = { id: facts.id, storeId: facts.log.storeId }
  const known: Copy[] = [self]
  for (const copy of [...(view?.brokers ?? []), ...(view?.inSync?.members ?? [])])
    if (!includesReplica(known, copy)) known.push({ id: copy.id, storeId: copy.storeId })
  const marks = (view ? absentMembersOf(view, known) : []).flatMap(({ mark }) => mark ?? []).reverse()
  const isAmong = (copies: readonly Copy[], { id }: Copy) => copies.some((copy) => copy.id === id)
  // The marks of replaced brokers stay too. With more marks than vacancies, the names of the lost ones are not known.
  if (view?.copies.every((mark) => isAmong(known, mark) || isAmong(marks, mark)))
    known.push(...marks.filter((mark) => !isAmong(known, mark)))
  const end = facts.log.logEndOffset
  const leader = replica?.otherLeader
  return known.map((copy) => {
    const isSelf = isSameReplica(copy, self)
    const registered = view?.brokers.find((broker) => isSameReplica(broker, copy))
    const member = replica?.leadership?.members.get(copy.id)
    const confirmed = member !== undefined && isSameReplica(member.replica, copy) && member.hasConfirmed
    const logEndOffset: Offset | undefined = isSelf ? end : confirmed ? member.syncedOffset : undefined
    const isLeading = leader !== undefined && isSameReplica(leader, copy)
    const hasLeft = registered === undefined && !(confirmed && member.isLinked)
    const scrubbedTo = confirmed && member.link !== undefined ? facts.scrubbedTo?.get(member.link) : undefined
    return {
      id: copy.id,
      storeId: copy.storeId,
      ...(scrubbedTo !== undefined && { scrubbedTo }),
      role: isSelf ? (replica?.role ?? 'joining') : isLeading ? 'leader' : hasLeft ? 'gone' : 'member',
      addresses: isSelf ? facts.addresses : registered?.addresses,
      version: isSelf ? facts.version : (registered?.version ?? ''),
      ...levelsOf(isSelf ? facts : registered),
      startedAtMs: isSelf ? facts.startedAtMs : registered?.startedAtMs,
      isInSync: includesReplica(view?.inSync?.members ?? [], copy),
      logEndOffset,
      lag: replica?.leadership === undefined || logEndOffset === undefined ? undefined : end - logEndOffset,
    }
  })
}

function levelsOf(stated: RegisteredLevels | undefined): Pick<BrokerStatus, 'featureLevelMax' | 'featureLevelHeld'> {
  if (stated === undefined) return { featureLevelMax: undefined }
  const { featureLevelMax: allowed = FEATURE_LEVEL_MIN, featureLevelReadable: readable = allowed } = stated
  return { featureLevelMax: readable, ...(allowed < readable && { featureLevelHeld: allowed }) }
}

/** Names the followers that answer their leader, and are not registered. A restart would not help them. */
function withoutEtcdOf(brokers: readonly BrokerStatus[]): string | undefined {
  const ids = brokers.filter(({ role, addresses }) => role === 'member' && addresses === undefined).map(({ id }) => id)
  if (ids.length === 0) return undefined
  return `etcd does not hear from ${ids.join(', ')}, so the cluster cannot fail over there; repair that connection before you restart a broker`
}

/** Says how many brokers are missing; undefined if as many run as the cluster should have. */
function absenceOf(brokers: readonly BrokerStatus[], view: ClusterView | undefined): string | undefined {
  const replicas = view?.cluster?.replicas ?? 0
  const count = replicas - brokers.filter(({ role }) => role !== 'gone').length
  if (count <= 0) return undefined
  const gone = brokers.filter(({ role }) => role === 'gone').map(({ id }) => id)
  const names = gone.length === count ? ` (${gone.join(', ')})` : ''
  const [verb, pronoun] = count === 1 ? ['is', 'it'] : ['are', 'them']
  return `${count} of ${replicas} brokers ${verb} missing${names}; restart or replace ${pronoun}`
}

/** A warning for operators while publishes still commit. */
function warningOf(replica: Replica | undefined): string | undefined {
  if (replica?.leadership === undefined) return replica?.problem
  const members = [...replica.leadership.members.values()]
  const running = members.filter(
    (member) => member.isLinked || includesReplica(replica.view?.brokers ?? [], member.replica),
  )
  const faulty = running.find(({ disk }) => disk?.fault !== undefined)
  if (faulty !== undefined) return `on ${faulty.replica.id}, ${faulty.disk!.fault}`
  const refusing = members.filter(({ refusal }) => refusal !== undefined)
  if (refusing.length === 0) return undefined
  return `not followed by ${refusing.map(({ replica: { id }, refusal }) => `${id}: ${refusal}`).join('; ')}; see what 'gomqctl cluster' says there, and docs/operating/backup.md, "in a cluster"`
}

/** Names the brokers whose disks are full or slow. A follower knows only its own. */
function weakDisksOf(own: Replica | undefined): string | undefined {
  if (own === undefined) return undefined
  const followers = [...(own.leadership?.members.values() ?? [])].filter(({ replica }) =>
    includesReplica(own.view?.brokers ?? [], replica),
  )
  const texts = [{ replica: own.self, report: own.disk.report }, ...followers].flatMap(({ replica, report }) => {
    const weakness = weaknessOf(report)
    return weakness === undefined ? [] : `on ${replica.id}, ${weakness}`
  })
  return texts.join('; ') || undefined
}
