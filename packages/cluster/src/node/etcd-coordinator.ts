import { type Epoch, GomqError, type TlsCredentials } from '@gomq/protocol'
import {
  Etcd3,
  EtcdLeaseInvalidError,
  GRPCDeadlineExceededError,
  type ICompare,
  type ILeaseKeepAliveResponse,
  type IOptions,
  type IRequestOp,
} from 'etcd3'
import type { ClusterView, RegisteredBroker, Replica, StoppingBroker } from '../cluster-view.js'
import type {
  AppointRequest,
  CampaignRequest,
  Coordinator,
  CoordinatorHealth,
  InSyncRequest,
  Lease,
  MarkRequest,
  ResizeRequest,
  WriteOutcome,
} from '../coordinator.js'
import { describeEtcdError } from './etcd-errors.js'
import { EtcdKeys, encodeValue } from './etcd-keys.js'
import { EtcdMonitor, type MemberReport } from './etcd-monitor.js'
import { replaceSignIn } from './etcd-sign-in.js'
import { allowAddress } from './etcd-tls.js'

/** How long to wait before a failed watch is started again. */
const WATCH_AGAIN_MS = 1_000

/**
 * Interval of pings on an idle connection. etcd closes connections that send pings more often than every 5 s
 * (`--grpc-keepalive-min-time`), or without a call in progress.
 */
const PING_INTERVAL_MS = 10_000
const PING_TIMEOUT_MS = 5_000

/** Options of {@link EtcdCoordinator}. */
export interface EtcdOptions {
  /** `http://host:port` for each member of etcd; `https://` for TLS. */
  readonly endpoints: readonly string[]
  /** Name of the cluster of brokers. */
  readonly cluster: string
  /** Timeout of a call in ms; 1,500 by default. */
  readonly requestTimeoutMs?: number
  readonly auth?: { readonly username: string; readonly password: string }
  /** In PEM, for https. */
  readonly tls?: { readonly ca?: Buffer; readonly cert?: Buffer; readonly key?: Buffer }
  /** Replaces `tls`, for certificates that are renewed. When it returns another object, the client connects again. */
  currentTls?(): TlsCredentials
  /** Called with the cause when calls begin to fail, and with undefined when all calls work again. */
  onError?(error: string | undefined): void
}

/** Kinds of calls that can fail separately. For example, a full database can still be read. */
type CallKind = 'read' | 'register' | 'keepAlive' | 'write' | 'revoke'

/**
 * etcd's error messages when authentication was turned on, or its users have changed, since the broker signed in (a JWT
 * contains the revision of the users). The rejected call had no effect.
 */
const MUST_SIGN_IN = /user name is empty|invalid auth token|revision of auth store is old/

/** etcd's error message when a client signs in while authentication is off. */
const MUST_NOT_SIGN_IN = /authentication is not enabled/

/** One endpoint of etcd with its client. */
interface Endpoint {
  readonly url: string
  client: Etcd3
  /** When the endpoint last answered, or its connection was started, in monotonic ms. */
  heardMs: number
}

/** Makes each call exactly once. The retry policies of etcd3 could repeat a write without our knowledge (R9). */
const ONCE = { execute: (run: (context: object) => unknown) => Promise.resolve().then(() => run({})) } as never

/**
 * Implements the {@link Coordinator} with etcd. It uses only the raw calls of the package `etcd3`, which no other file
 * imports. The package's high-level functions are not safe here: its retries can run a transaction twice, its lease
 * relies on the wall clock, its election and lock do not fence, and one unanswered watch blocks the others.
 *
 * Calls go to one endpoint until one fails; then the next call uses the next endpoint. Reads, registrations and
 * renewals are tried at each endpoint, writes only once.
 */
export class EtcdCoordinator implements Coordinator {
  readonly #options: EtcdOptions
  readonly #endpoints: readonly Endpoint[]
  readonly #keys: EtcdKeys
  readonly #timeoutMs: number
  /** Errors of the last failed calls, by kind. A successful call removes the entry of its kind. */
  readonly #failures = new Map<CallKind, unknown>()
  /** What `currentTls` returned when the clients were created. */
  #tls: TlsCredentials | undefined
  #current = 0
  #isClosed = false
  #monitor: EtcdMonitor | undefined
  readonly #watches = new Set<() => void>()

  /** @throws GomqError CONFIG_INVALID  this version of Node cannot connect to one of the endpoints */
  constructor(options: EtcdOptions) {
    this.#options = options
    this.#timeoutMs = options.requestTimeoutMs ?? 1_500
    this.#tls = options.currentTls?.()
    this.#keys = new EtcdKeys(options.cluster)
    this.#endpoints = options.endpoints.map((url) => ({ url, client: this.#connect(url), heardMs: performance.now() }))
  }

  get error(): string | undefined {
    if (this.#foreignValue !== undefined) return this.#foreignValue.message
    const [failure] = this.#failures.values()
    return failure === undefined ? undefined : describeEtcdError(failure, this.#options.endpoints, this.#keys.prefix)
  }

  /** Known some time after {@link monitored}. */
  get health(): CoordinatorHealth | null | undefined {
    return this.#monitor && (this.#monitor.health ?? null)
  }

  /** Begins to ask all members, with clients of their own: a member that hangs delays no other call. */
  monitored(): this {
    const { onError: _, ...options } = this.#options
    this.#monitor ??= new EtcdMonitor(options.endpoints, (url) => {
      const member = new EtcdCoordinator({ ...options, endpoints: [url] })
      return { report: () => member.#report(), close: () => member.close() }
    })
    return this
  }

  async read(): Promise<ClusterView> {
    return this.#safely('read', async ({ kv }) => {
      const range = await kv.range({ key: this.#keys.first, range_end: this.#keys.end })
      return this.#keys.view(range.header, range)
    })
  }

  register(broker: RegisteredBroker, ttlMs: number): Promise<Lease> {
    return this.#putUnderLease(this.#keys.member(broker.id), encodeValue(broker), ttlMs)
  }

  /** Puts a broker at the end of {@link ClusterView.stopping}, under a new lease. */
  announceStop(broker: StoppingBroker, ttlMs: number): Promise<Lease> {
    return this.#putUnderLease(this.#keys.stopping(broker.id), encodeValue(broker), ttlMs)
  }

  keepAlive(lease: Lease): Promise<number> {
    return this.#safely('keepAlive', async ({ leaseClient }) => {
      const stream = await leaseClient.leaseKeepAlive({ deadline: Date.now() + this.#timeoutMs })
      try {
        const { TTL: ttlSec } = await new Promise<ILeaseKeepAliveResponse>((resolve, reject) => {
          stream.on('data', resolve)
          // This listener is never removed, because cancelling the stream below causes another error.
          stream.on('error', reject)
          stream.on('end', () => reject(new Error('the stream has ended')))
          stream.write({ ID: lease.id })
        })
        return 1000 * Number(ttlSec)
      } finally {
        stream.end()
        stream.cancel()
      }
    })
  }

  async revoke(lease: Lease): Promise<void> {
    await this.#once('revoke', ({ leaseClient }) => leaseClient.leaseRevoke({ ID: lease.id })).catch(() => undefined)
  }

  form(cluster: { uuid: string; replicas: number }, members: readonly Replica[]): Promise<WriteOutcome> {
    const { cluster: clusterKey, inSync } = this.#keys
    return this.#write(
      [created(clusterKey, 0), created(inSync, 0)],
      [put(clusterKey, encodeValue(cluster)), put(inSync, encodeValue({ epoch: 0 as Epoch, members }))],
    )
  }

  campaign({ lease, leader, members, inSyncRevision }: CampaignRequest): Promise<WriteOutcome> {
    return this.#write(
      [created(this.#keys.leader, 0), modified(this.#keys.inSync, inSyncRevision)],
      [
        put(this.#keys.leader, encodeValue(leader), lease.id),
        put(this.#keys.inSync, encodeValue({ epoch: leader.epoch, members })),
      ],
    )
  }

  changeInSync({ epoch, members, leaderRevision, inSyncRevision }: InSyncRequest): Promise<WriteOutcome> {
    return this.#write(
      [created(this.#keys.leader, leaderRevision), modified(this.#keys.inSync, inSyncRevision)],
      [put(this.#keys.inSync, encodeValue({ epoch, members }))],
    )
  }

  appoint({ cluster, epoch, member, inSyncRevision }: AppointRequest): Promise<WriteOutcome> {
    return this.#write(
      [created(this.#keys.leader, 0), modified(this.#keys.inSync, inSyncRevision)],
      [
        put(this.#keys.cluster, encodeValue(cluster)),
        put(this.#keys.inSync, encodeValue({ epoch, members: [member] })),
      ],
    )
  }

  resize({ cluster, leaderRevision }: ResizeRequest): Promise<WriteOutcome> {
    return this.#write([created(this.#keys.leader, leaderRevision)], [put(this.#keys.cluster, encodeValue(cluster))])
  }

  markCopy({ mark, revision, gone }: MarkRequest): Promise<WriteOutcome> {
    const key = this.#keys.copy(mark)
    const removals = gone.map((copy) => ({ request_delete_range: { key: this.#keys.copy(copy) } }))
    return this.#write([modified(key, revision)], [put(key, encodeValue(mark)), ...removals])
  }

  removeLeader(leaderRevision: number): Promise<WriteOutcome> {
    const { leader } = this.#keys
    return this.#write([created(leader, leaderRevision)], [{ request_delete_range: { key: leader } }])
  }

  watch(onChange: () => void): () => void {
    let isOver = false
    let cancel: () => void = () => undefined
    let timer: NodeJS.Timeout | undefined
    const begin = async () => {
      try {
        const stream = await this.#client.watchClient.watch()
        cancel = () => stream.cancel()
        let isBroken = false
        const again = () => {
          if (isBroken || isOver) return
          isBroken = true
          stream.cancel()
          timer = setTimeout(() => void begin(), WATCH_AGAIN_MS)
        }
        stream.on('error', again)
        stream.on('end', again)
        stream.on('data', (answer) => {
          if (isOver) return
          const events = answer.events ?? []
          // An answer without events means that the watch has started, or that a compaction has ended it. Changes may
          // have been missed, so `onChange` is called then, too.
          if (events.length === 0 || !events.every(({ kv }) => this.#keys.isQuiet(kv.key))) onChange()
          if (answer.canceled) again()
        })
        if (isOver) stream.cancel()
        else stream.write({ create_request: { key: this.#keys.first, range_end: this.#keys.end } })
      } catch {
        if (!isOver) timer = setTimeout(() => void begin(), WATCH_AGAIN_MS)
      }
    }
    const end = () => {
      isOver = true
      clearTimeout(timer)
      cancel()
      this.#watches.delete(end)
    }
    this.#watches.add(end)
    void begin()
    return end
  }

  close(): Promise<void> {
    this.#isClosed = true
    this.#monitor?.close()
    for (const end of this.#watches) end()
    for (const { client } of this.#endpoints) client.close()
    return Promise.resolve()
  }

  /** The error of the last read, if it found a value that no broker wrote. This error does not go away by itself. */
  get #foreignValue(): GomqError | undefined {
    const failure = this.#failures.get('read')
    return failure instanceof GomqError ? failure : undefined
  }

  get #client(): Etcd3 {
    return this.#endpoints[this.#current]!.client
  }

  #connect(host: string, signsIn: boolean = true): Etcd3 {
    const { auth } = this.#options
    const tls = this.#tls ?? this.#options.tls
    const options: IOptions = {
      hosts: host,
      faultHandling: { global: ONCE, host: () => ONCE },
      defaultCallOptions: (call) => (call.isStream ? {} : { deadline: Date.now() + this.#timeoutMs }),
      grpcOptions: {
        'grpc.enable_retries': 0,
        // Clients of one address would else share a connection, and a new client would inherit a silent one.
        'grpc.use_local_subchannel_pool': 1,
        // A web proxy from the environment is ignored: etcd is in the broker's own network, which the proxy cannot
        // reach. Setting `grpc_proxy` turns the proxy on.
        'grpc.enable_http_proxy': process.env['grpc_proxy'] === undefined ? 0 : 1,
        'grpc.keepalive_time_ms': PING_INTERVAL_MS,
        'grpc.keepalive_timeout_ms': PING_TIMEOUT_MS,
        // Short, so that a restarted server is found soon.
        'grpc.initial_reconnect_backoff_ms': 200,
        'grpc.max_reconnect_backoff_ms': 1_000,
      },
      ...(auth !== undefined && signsIn && { auth: { ...auth } }),
      ...(tls !== undefined && {
        credentials: {
          rootCertificate: (tls.ca === undefined ? undefined : Buffer.from(tls.ca))!,
          ...(tls.key !== undefined && { privateKey: Buffer.from(tls.key) }),
          ...(tls.cert !== undefined && { certChain: Buffer.from(tls.cert) }),
        },
      }),
    }
    const client = new Etcd3(options)
    allowAddress(client, host)
    if (auth !== undefined && signsIn) replaceSignIn(client, () => this.#signIn(host, auth.username, auth.password))
    return client
  }

  /** @returns a token */
  async #signIn(host: string, name: string, password: string): Promise<string> {
    const anonymous = this.#connect(host, false)
    try {
      return (await anonymous.auth.authenticate({ name, password })).token
    } finally {
      anonymous.close()
    }
  }

  /** The list of alarms goes through etcd's log, so a member that is cut off or whose disk hangs gives none. */
  #report(): Promise<MemberReport> {
    return this.#once('read', async ({ cluster, maintenance }) => {
      const { alarms } = await maintenance.alarm({})
      const { header, members } = await cluster.memberList({})
      return {
        id: header.member_id,
        // A learner has no vote. A member that has never run may have no name.
        members: members
          .filter(({ isLearner }) => !isLearner)
          .map(({ ID, name, peerURLs, clientURLs }) => ({ id: ID, name: name || String(peerURLs), urls: clientURLs })),
        alarms: [...new Set(alarms.map(({ alarm }) => alarm.toUpperCase()))],
      }
    })
  }

  /**
   * An attempt that has timed out may still go on. It must not replace the value of a later one, or the key would
   * vanish with a lease that nobody renews.
   */
  #putUnderLease(key: Buffer, value: Buffer, ttlMs: number): Promise<Lease> {
    let [attempts, isOver] = [0, false]
    return this.#safely('register', async ({ kv, leaseClient }) => {
      const attempt = ++attempts
      const { ID: id, TTL: ttlSec, header } = await leaseClient.leaseGrant({ TTL: Math.ceil(ttlMs / 1000) })
      for (let answer = { header, succeeded: false }; !answer.succeeded;) {
        if (isOver || attempt < attempts) throw new SilenceError(this.#timeoutMs)
        const unchanged: ICompare = { ...modified(key, Number(answer.header.revision) + 1), result: 'Less' }
        answer = await kv.txn({ compare: [unchanged], success: [put(key, value, id)] })
      }
      return { id, ttlMs: 1000 * Number(ttlSec) }
    }).finally(() => (isOver = true))
  }

  /** Runs one transaction. Whether it succeeds or not, it also returns all keys. */
  async #write(compare: ICompare[], success: IRequestOp[]): Promise<WriteOutcome> {
    const all: IRequestOp = { request_range: { key: this.#keys.first, range_end: this.#keys.end } }
    try {
      const answer = await this.#once('write', ({ kv }) =>
        kv.txn({ compare, success: [...success, all], failure: [all] }),
      )
      const view = this.#keys.view(answer.header, answer.responses.at(-1)!.response_range)
      return { kind: answer.succeeded ? 'done' : 'refused', view }
    } catch (error) {
      // The only error that proves that nothing was written: the lease for a key no longer exists.
      if (error instanceof EtcdLeaseInvalidError)
        return await this.read().then(
          (view): WriteOutcome => ({ kind: 'refused', view }),
          (): WriteOutcome => ({ kind: 'unknown' }),
        )
      return { kind: 'unknown' }
    }
  }

  /** Makes a call that is safe to repeat. Tries each endpoint in turn. */
  async #safely<T>(kind: CallKind, call: (client: Etcd3) => Promise<T>): Promise<T> {
    let last: unknown
    for (let i = 0; i < this.#endpoints.length; i++) {
      try {
        return await this.#once(kind, call)
      } catch (error) {
        if (error instanceof GomqError) throw error
        last = error
      }
    }
    throw new GomqError(
      'COORDINATOR_UNAVAILABLE',
      describeEtcdError(last, this.#options.endpoints, this.#keys.prefix),
      {
        cause: last,
      },
    )
  }

  /** Makes a call with a timeout of its own. The deadlines of gRPC rely on the wall clock, which may jump. */
  async #once<T>(kind: CallKind, call: (client: Etcd3) => Promise<T>): Promise<T> {
    this.#useRenewedTls()
    const mine = this.#current
    const endpoint = this.#endpoints[mine]!
    let { client } = endpoint
    const signedIn = async () => {
      try {
        return await call(client)
      } catch (error) {
        const other = this.#signedInAnew(endpoint, client, error)
        if (other === undefined) throw error
        client = other
        return await call(client)
      }
    }
    let timer: NodeJS.Timeout | undefined
    const late = new Promise<never>((_, reject) => {
      timer = setTimeout(() => reject(new SilenceError(this.#timeoutMs)), this.#timeoutMs)
    })
    try {
      const answer = await Promise.race([signedIn(), late])
      endpoint.heardMs = performance.now()
      this.#handleOutcome(kind, undefined)
      return answer
    } catch (error) {
      if (error instanceof GomqError && !this.#isClosed) this.#handleOutcome(kind, error)
      const isTheirs = error instanceof GomqError || error instanceof EtcdLeaseInvalidError
      if (!isTheirs && !this.#isClosed) {
        if (this.#current === mine) this.#current = (mine + 1) % this.#endpoints.length
        this.#handleOutcome(kind, error)
        const isSilent = error instanceof SilenceError || error instanceof GRPCDeadlineExceededError
        if (isSilent && endpoint.client === client) this.#handleSilence(endpoint)
      }
      throw error
    } finally {
      clearTimeout(timer)
    }
  }

  /**
   * Returns a new client if a call was rejected because of authentication. The call may be repeated once with the new
   * client.
   * @returns undefined if a new client would not help
   */
  #signedInAnew(endpoint: Endpoint, refused: Etcd3, error: unknown): Etcd3 | undefined {
    const said = error instanceof Error ? error.message : ''
    const mustSignIn = MUST_SIGN_IN.test(said)
    if (this.#options.auth === undefined || this.#isClosed || !(mustSignIn || MUST_NOT_SIGN_IN.test(said)))
      return undefined
    if (endpoint.client === refused) this.#replaceClient(endpoint, mustSignIn)
    return endpoint.client
  }

  #useRenewedTls(): void {
    const tls = this.#options.currentTls?.()
    if (tls === this.#tls || this.#isClosed) return
    this.#tls = tls
    for (const endpoint of this.#endpoints) this.#replaceClient(endpoint, true)
  }

  /** Calls of the old client can still finish. */
  #replaceClient(endpoint: Endpoint, signsIn: boolean): void {
    const old = endpoint.client
    setTimeout(() => old.close(), this.#timeoutMs)
    endpoint.client = this.#connect(endpoint.url, signsIn)
  }

  /**
   * Replaces the connection to an endpoint that has been silent for a while. After a network failure, a TCP connection
   * may stay silent long after the network works again, because TCP waits before it sends again.
   */
  #handleSilence(endpoint: Endpoint): void {
    const nowMs = performance.now()
    if (nowMs - endpoint.heardMs < 2 * this.#timeoutMs) return
    endpoint.client.close()
    endpoint.client = this.#connect(endpoint.url)
    endpoint.heardMs = nowMs
  }

  #handleOutcome(kind: CallKind, failure: unknown): void {
    const hadError = this.#failures.size > 0
    const isNewCause = failure instanceof GomqError && this.#foreignValue === undefined
    if (failure === undefined) this.#failures.delete(kind)
    else if (kind !== 'revoke') this.#failures.set(kind, failure)
    if (isNewCause || hadError !== this.#failures.size > 0) this.#options.onError?.(this.error)
  }
}

/** etcd did not answer in time. */
class SilenceError extends Error {
  constructor(timeoutMs: number) {
    super(`no answer within ${timeoutMs} ms`)
  }
}

function created(key: Buffer, revision: number): ICompare {
  return { key, target: 'Create', result: 'Equal', create_revision: revision }
}

function modified(key: Buffer, revision: number): ICompare {
  return { key, target: 'Mod', result: 'Equal', mod_revision: revision }
}

function put(key: Buffer, value: Buffer, lease?: string): IRequestOp {
  return { request_put: { key, value, ...(lease !== undefined && { lease }) } }
}
