import type { System } from './system.js'

/**
 * The systems by name, in the order of the tables. Each is loaded only when it is needed, so that a worker loads only
 * one client library.
 */
const LOADERS: Readonly<Record<string, () => Promise<System>>> = {
  floor: async () => (await import('./floor.js')).floor,
  gomq: async () => (await import('./gomq.js')).gomq,
  'gomq-tls': async () => (await import('./gomq-secured.js')).gomqTls,
  'gomq-users': async () => (await import('./gomq-secured.js')).gomqUsers,
  'gomq-3': async () => (await import('./gomq-cluster.js')).gomqCluster,
  'gomq-detour': async () => (await import('./gomq-cluster.js')).gomqDetour,
  'nats-always': async () => (await import('./nats.js')).natsAlways,
  'nats-default': async () => (await import('./nats.js')).natsDefault,
  'redis-always': async () => (await import('./redis.js')).redisAlways,
  'redis-everysec': async () => (await import('./redis.js')).redisEverysec,
  'bullmq-default': async () => (await import('./bullmq.js')).bullmqDefault,
  'bullmq-always': async () => (await import('./bullmq.js')).bullmqAlways,
  'bullmq-everysec': async () => (await import('./bullmq.js')).bullmqEverysec,
  'pg-boss': async () => (await import('./pg-boss.js')).pgBoss,
  rabbitmq: async () => (await import('./rabbitmq.js')).rabbitmq,
  'gomq-mqtt': async () => (await import('./gomq-mqtt.js')).gomqMqtt,
  mosquitto: async () => (await import('./mosquitto.js')).mosquitto,
  aedes: async () => (await import('./aedes.js')).aedes,
}

/** Systems that every run measures, because the others are compared with them. */
const ALWAYS = ['floor', 'gomq']

/** Names that `--peers` accepts. */
export const PEER_NAMES: readonly string[] = Object.keys(LOADERS).filter((name) => !ALWAYS.includes(name))

/** @throws Error  there is no system with this name */
export async function systemNamed(name: string): Promise<System> {
  const load = LOADERS[name]
  if (load === undefined) throw new Error(`there is no system '${name}'`)
  return load()
}

/**
 * The systems of a run, in order: floor, gomq and the requested peers.
 * @param peers  names or name prefixes: `redis` means `redis-always` and `redis-everysec`
 * @throws Error  if a name matches no peer
 */
export async function systemsFor(peers: readonly string[]): Promise<System[]> {
  const isMeant = (name: string, peer: string) => name === peer || name.startsWith(`${peer}-`)
  const unknown = peers.find((peer) => !PEER_NAMES.some((name) => isMeant(name, peer)))
  if (unknown !== undefined) throw new Error(`there is no peer '${unknown}'; one of: ${PEER_NAMES.join(', ')}`)
  const names = PEER_NAMES.filter((name) => peers.some((peer) => isMeant(name, peer)))
  return Promise.all([...ALWAYS, ...names].map(systemNamed))
}
