import { type Epoch, GomqError } from '@gomq/protocol'
import type {
  BrokerAddresses,
  ClusterView,
  CopyMark,
  LeaderKey,
  RegisteredBroker,
  Replica,
  StoppingBroker,
} from '../cluster-view.js'

/** The parts of an etcd key that are used. etcd3 returns revisions as text. */
interface KeyValue {
  readonly key: Buffer
  readonly value: Buffer
  readonly create_revision: string
  readonly mod_revision: string
}

/** Prefix of the keys with the marks of copies. The broker's id and the store id follow. */
const COPIES = 'copies/'

/** Prefix of the keys of the brokers that wait to stop. The broker's id follows. */
const STOPPING = 'stopping/'

/** The keys of a cluster in etcd, and their values. Values are JSON, so that people can read them with etcdctl. */
export class EtcdKeys {
  readonly #prefix: string

  /** @param cluster  name of the cluster */
  constructor(cluster: string) {
    this.#prefix = `/gomq/${cluster}/`
  }

  get prefix(): string {
    return this.#prefix
  }

  /** The first key of the cluster's range. */
  get first(): Buffer {
    return Buffer.from(this.#prefix)
  }

  /** The end of the cluster's range, exclusive: the prefix with its last byte increased by one. */
  get end(): Buffer {
    const end = Buffer.from(this.#prefix)
    end[end.length - 1]! += 1
    return end
  }

  get cluster(): Buffer {
    return this.#key('cluster')
  }

  get inSync(): Buffer {
    return this.#key('isr')
  }

  get leader(): Buffer {
    return this.#key('leader')
  }

  member(id: string): Buffer {
    return this.#key(`members/${id}`)
  }

  stopping(id: string): Buffer {
    return this.#key(STOPPING + id)
  }

  /** Key of the mark of a copy. */
  copy({ id, storeId }: Replica): Buffer {
    return this.#key(`${COPIES}${id}/${storeId}`)
  }

  /** Whether other brokers need not be notified of changes of this key. */
  isQuiet(key: Buffer): boolean {
    return key.toString().startsWith(this.#prefix + COPIES)
  }

  /** Decodes the result of reading all keys. @throws GomqError CONFIG_INVALID  a value was not written by a broker */
  view(
    header: { readonly cluster_id: string; readonly revision: string },
    range: { readonly kvs: readonly KeyValue[] },
  ): ClusterView {
    const values = new Map(range.kvs.map((kv) => [kv.key.toString().slice(this.#prefix.length), kv]))
    const leader = values.get('leader')
    const inSync = values.get('isr')
    const cluster = values.get('cluster')
    const stopping = [...values]
      .filter(([name]) => name.startsWith(STOPPING))
      .sort(([, a], [, b]) => Number(a.mod_revision) - Number(b.mod_revision))
      .map(([, kv]) => this.#parse<StoppingBroker>(kv, ['id']))
    return {
      ...(stopping.length > 0 && { stopping }),
      coordinatorId: header.cluster_id,
      revision: Number(header.revision),
      cluster: cluster && this.#parse<{ uuid: string; replicas: number }>(cluster, ['uuid', 'replicas']),
      inSync: inSync && {
        ...this.#parse<{ epoch: Epoch; members: Replica[] }>(inSync, ['epoch', 'members']),
        modRevision: Number(inSync.mod_revision),
      },
      leader: leader && {
        ...this.#parse<Omit<LeaderKey, 'createRevision'>>(leader, ['id', 'storeId', 'epoch', 'addresses']),
        createRevision: Number(leader.create_revision),
      },
      brokers: [...values]
        .filter(([name]) => name.startsWith('members/'))
        .map(([, kv]) => this.#parse<RegisteredBroker>(kv, ['id', 'storeId', 'addresses', 'version', 'isEmpty'])),
      copies: [...values]
        .filter(([name]) => name.startsWith(COPIES))
        .map(([, kv]) => ({
          ...this.#parse<Omit<CopyMark, 'modRevision'>>(kv, ['id', 'storeId', 'count', 'run', 'highWatermark']),
          modRevision: Number(kv.mod_revision),
        })),
    }
  }

  #key(name: string): Buffer {
    return Buffer.from(this.#prefix + name)
  }

  #parse<T>(kv: KeyValue, names: readonly (keyof T & string)[]): T {
    let value: unknown
    try {
      value = JSON.parse(kv.value.toString())
    } catch {
      value = undefined
    }
    if (typeof value !== 'object' || value === null || names.some((name) => !(name in value)))
      throw new GomqError(
        'CONFIG_INVALID',
        `the value of ${kv.key.toString()} in etcd was not written by GoMQ; another program uses the key: choose another --cluster`,
      )
    return value as T
  }
}

/** Encodes the value of a key. */
export function encodeValue(
  value:
    | RegisteredBroker
    | StoppingBroker
    | (Replica & { readonly epoch: Epoch; readonly addresses: BrokerAddresses })
    | Omit<CopyMark, 'modRevision'>
    | { readonly uuid: string; readonly replicas: number }
    | { readonly epoch: Epoch; readonly members: readonly Replica[] },
): Buffer {
  return Buffer.from(JSON.stringify(value))
}
