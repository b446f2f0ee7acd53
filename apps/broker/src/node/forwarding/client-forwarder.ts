import type { Socket } from 'node:net'
import { performance } from 'node:perf_hooks'
import { type Epoch, errorMessage, GomqError, PacketType } from '@gomq/protocol'
import { clearInterval, clearTimeout, setInterval, setTimeout, sleep } from '@gomq/protocol/node'
import type { Broker } from '../../broker.js'
import type { BrokerLog } from '../../broker-log.js'
import { joinWires } from '../../clients/joined-wire.js'
import { leaderAddressOf, leaderFor } from '../../clients/leader-address.js'
import { PendingOutput } from '../../clients/pending-output.js'
import type { Wire, WireHandler } from '../../clients/wire.js'
import type { Protocol } from '../../protocols/protocol.js'
import { encodeProxyHeader } from '../origin/proxy-header.js'
import type { OpenConnections } from '../sockets/open-connections.js'
import { TcpWire } from '../sockets/tcp-wire.js'
import { WaitingClient } from './waiting-client.js'

/**
 * Time that a client waits for a leader: longer than an election after a crash, shorter than a CONNACK timeout. It
 * begins again whenever the leader takes another client, because a queue that moves is no reason to refuse.
 */
const LEADER_TIMEOUT_MS = 10_000
/**
 * Interval between checks of which broker leads. Needed for clients that wait for a leader, and for clients forwarded
 * to a leader whose machine has failed, because those connections do not close by themselves.
 */
const CHECK_INTERVAL_MS = 200

/** Time in which a native client must send its CONNECT to be forwarded. After that it is redirected. */
const FIRST_REQUEST_MS = 2_000

/** Options and dependencies of a {@link ClientForwarder}. */
export interface ClientForwarderOptions {
  readonly broker: Pick<Broker, 'state' | 'leader' | 'accept'>
  /**
   * Opens a connection for one client to the broker that leads. Only a few connections are opened at a time, so
   * `addressNow` is called late, just before connecting; see `ClientLinks` of the cluster.
   */
  open(addressNow: () => string, purpose?: 'native'): Promise<Socket>
  /** Counts the connections to the leader. */
  readonly connections: OpenConnections
  /** Limit of the forwarded bytes that clients and the leader have not read yet, all together. */
  readonly outputBytesMax: number
  readonly log: BrokerLog
  /** Time that a client waits for a leader; {@link LEADER_TIMEOUT_MS} by default. */
  readonly leaderTimeoutMs?: number
}

/** A client that is connected with the leader. */
interface ForwardedClient {
  readonly link: Wire
  readonly epoch: Epoch
}

/**
 * Forwards clients to the leader while another broker leads: MQTT clients, and native ones that cannot reach it. Each
 * client has its own connection to the leader. A PROXY header at its start gives the client's address and the name in
 * the client's certificate. The client's bytes are forwarded unchanged.
 */
export class ClientForwarder {
  readonly #options: ClientForwarderOptions
  readonly #output: PendingOutput
  readonly #clients = new Set<ForwardedClient>()
  /** When the last client was connected with the leader. */
  #joinedMs = 0
  #timer: NodeJS.Timeout | undefined
  /** The next check, for which all waiting clients wait together. */
  #nextCheck: Promise<void> | undefined

  constructor(options: ClientForwarderOptions) {
    this.#options = options
    this.#output = new PendingOutput(options.outputBytesMax)
  }

  /**
   * Accepts a new client. This broker serves it if it leads, otherwise the client is forwarded to the leader. If no
   * broker leads, the client waits, because many clients do not reconnect after a refusal.
   * @param isForwarded  whether another broker has forwarded the client; it is then not forwarded again
   */
  accept(wire: Wire, protocol: Protocol, isForwarded = false): WireHandler {
    const { broker, log } = this.#options
    const mayForward = protocol.isForwarded || (!isForwarded && broker.leader !== undefined)
    if (!mayForward || broker.state === 'serving') return broker.accept(wire, protocol)
    const client = new WaitingClient(wire)
    const placing = protocol.isForwarded ? this.#place(client, wire, isForwarded) : this.#detour(client, wire, protocol)
    placing.then(
      (handler) => client.become(handler ?? broker.accept(wire, protocol)),
      (error: unknown) => {
        log.error({ err: error }, 'a client could not be forwarded to the leader')
        wire.destroy()
      },
    )
    return client
  }

  /**
   * Forwards the client to the leader as soon as there is one.
   * @returns undefined if this broker must serve or refuse the client itself
   */
  async #place(client: WaitingClient, wire: Wire, isForwarded: boolean): Promise<WireHandler | undefined> {
    const { broker, log, leaderTimeoutMs = LEADER_TIMEOUT_MS } = this.#options
    const arrivedMs = performance.now()
    const untilMs = () => Math.max(arrivedMs, isForwarded ? 0 : this.#joinedMs) + leaderTimeoutMs
    let reason = 'nobody leads'
    const isDecided = () => broker.state === 'serving' || broker.state === 'stopping' || broker.state === 'failed'
    const isWaiting = () => !client.isClosed && performance.now() < untilMs() && !isDecided()
    // In a long queue, clients that have given up must take no turn. Earlier, an end may be that of a client which has
    // sent everything without waiting for an answer.
    const watch = setTimeout(() => client.watchForEnd(), leaderTimeoutMs).unref()
    try {
      while (isWaiting()) {
        try {
          if (!isForwarded && broker.leader !== undefined) return await this.#join(wire, isWaiting)
        } catch (error) {
          reason = errorMessage(error)
        }
        await this.#afterCheck()
      }
    } finally {
      clearTimeout(watch)
    }
    if (!client.isClosed && !isDecided())
      log.info({ remote: wire.remote, reason }, 'a client was not forwarded to the leader')
    return undefined
  }

  /**
   * Forwards a native client that could not reach the present leader. It waits for no election, because it reconnects
   * by itself, and may reach the next leader directly.
   * @returns undefined if this broker must serve or refuse the client itself
   */
  async #detour(client: WaitingClient, wire: Wire, protocol: Protocol): Promise<WireHandler | undefined> {
    const { broker, log } = this.#options
    const request = await client.firstRequest(protocol.open(), FIRST_REQUEST_MS)
    const { leader } = broker
    if (request?.type !== PacketType.CONNECT || leader === undefined) return undefined
    if (request.unreachable !== (leaderFor(wire, leaderAddressOf(leader.addresses)) ?? '')) return undefined
    let isOver = false
    const isWaiting = () =>
      !(isOver ||= client.isClosed || broker.state !== 'following' || broker.leader?.epoch !== leader.epoch)
    const watch = async () => {
      while (isWaiting()) await this.#afterCheck()
      return undefined
    }
    try {
      return await Promise.race([this.#join(wire, isWaiting, 'native'), watch()])
    } catch (error) {
      log.info({ remote: wire.remote, reason: errorMessage(error) }, 'a client was not forwarded to the leader')
      return undefined
    } finally {
      isOver = true
    }
  }

  #afterCheck(): Promise<void> {
    this.#nextCheck ??= sleep(CHECK_INTERVAL_MS).then(() => {
      this.#nextCheck = undefined
    })
    return this.#nextCheck
  }

  /**
   * Connects the client with the leader.
   * @param isWaiting  whether the client still waits; it may disconnect or time out before its connection is opened
   * @throws Error  the leader cannot be reached
   */
  async #join(wire: Wire, isWaiting: () => boolean, purpose?: 'native'): Promise<WireHandler> {
    const { broker, open, connections } = this.#options
    let epoch = 0 as Epoch
    const socket = await open(() => {
      if (!isWaiting()) throw tooLate()
      if (broker.leader === undefined) throw new GomqError('NO_LEADER', 'nobody leads')
      epoch = broker.leader.epoch
      return broker.leader.addresses.replication
    }, purpose)
    const refusal = isWaiting() ? connections.addLink(socket, wire.remote) : tooLate()
    if (refusal !== undefined) {
      socket.destroy()
      throw refusal
    }
    const { remote, certificateName, isWebSocket } = wire
    const colon = remote.lastIndexOf(':')
    const origin = {
      address: remote.slice(0, colon),
      port: Number(remote.slice(colon + 1)),
      certificateName,
      isWebSocket,
    }
    socket.write(encodeProxyHeader(origin))
    const link = new TcpWire(socket)
    const client = { link, epoch }
    this.#clients.add(client)
    this.#joinedMs = performance.now()
    this.#timer ??= setInterval(() => this.#check(), CHECK_INTERVAL_MS).unref()
    socket.once('close', () => this.#clients.delete(client))
    const [ofLink, ofClient] = joinWires(link, wire, this.#output)
    link.start(ofLink)
    return ofClient
  }

  /**
   * Disconnects the clients of a former leader, so that they reconnect. While no leader is known, the former one may
   * still lead, so its clients stay.
   */
  #check(): void {
    const { state, leader } = this.#options.broker
    for (const { link, epoch } of this.#clients)
      if (state === 'serving' || (leader !== undefined && leader.epoch !== epoch)) link.destroy()
    if (this.#clients.size > 0) return
    clearInterval(this.#timer)
    this.#timer = undefined
  }
}

function tooLate(): GomqError {
  return new GomqError('TIMEOUT', 'the client was not forwarded in time')
}
