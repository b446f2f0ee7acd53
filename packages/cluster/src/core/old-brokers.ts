import { FEATURE_LEVEL_MIN, FEATURE_LEVEL_OF_PEERS_MIN, GomqError, releaseOfLevel } from '@gomq/protocol'
import type { ClusterView, RegisteredBroker } from '../cluster-view.js'

const UPGRADE = `to ${releaseOfLevel(FEATURE_LEVEL_OF_PEERS_MIN)}`

/**
 * Whether a broker is older than the previous release. The level that it reads decides, and not the level that it
 * allows, so a broker that is held by `--feature-level-max` is not too old.
 */
export function isTooOld({ featureLevelReadable, featureLevelMax }: RegisteredBroker): boolean {
  return (featureLevelReadable ?? featureLevelMax ?? FEATURE_LEVEL_MIN) < FEATURE_LEVEL_OF_PEERS_MIN
}

/**
 * The error that ends a broker which would start beside one that is too old, or follow one. Otherwise a running broker
 * goes on, because a leader does not link to the old one. So starting an old broker by mistake stops no cluster.
 */
export function tooOldError(view: ClusterView, selfId: string, isStarting: boolean): GomqError | undefined {
  const old = oldBrokersOf(view, selfId).filter(({ id }) => isStarting || id === view.leader?.id)
  if (old.length === 0) return undefined
  return new GomqError(
    'UNSUPPORTED_VERSION',
    `this version cannot run beside ${namesOf(old)}; upgrade the cluster ${UPGRADE} first, or stop all brokers and then start them with this version. A broker that was killed counts as running until its lease in etcd ends`,
  )
}

/** Tells the operator of the running brokers that are too old; undefined: there is none. */
export function tooOldWarning(view: ClusterView | undefined, selfId: string): string | undefined {
  const old = view === undefined ? [] : oldBrokersOf(view, selfId)
  if (old.length === 0) return undefined
  return `too old for this cluster, and left without its log: ${namesOf(old)}; upgrade each ${UPGRADE} or newer`
}

/** The brokers with their versions, for a message. */
export function namesOf(brokers: readonly Pick<RegisteredBroker, 'id' | 'version'>[]): string {
  return brokers.map(({ id, version }) => `${id} (@gomq/broker ${version})`).join(', ')
}

/** A broker's own registration may be that of its last process. */
function oldBrokersOf({ brokers }: ClusterView, selfId: string): RegisteredBroker[] {
  return brokers.filter((broker) => broker.id !== selfId && isTooOld(broker))
}
