import {
  baseOffsetOf,
  GomqError,
  type ListedMessage,
  type ListreqPacket,
  nextOffsetOf,
  type Offset,
  PacketType,
  type RetryreqPacket,
  type TenantInfo,
} from '@gomq/protocol'
import type { TenantreqPacket } from '@gomq/protocol/internal'
import {
  checkManagesGroup,
  checkReadsGroup,
  maySeeConsumers,
  maySeeMessage,
  maySeeStored,
  visibleGroup,
} from '../../access/group-access.js'
import { Principal } from '../../access/principal.js'
import type { Reply } from '../../calls/reply.js'
import type { Connection } from '../../connection.js'
import type { EngineContext } from '../../engine-context.js'
import type { Listing } from '../../listing.js'
import type { LogReads } from '../../log-reads.js'
import type { Group } from '../../state/groups/groups.js'
import { JOBS_LEVEL } from '../../state/jobs/job-records.js'
import type { GroupCommands } from './group-commands.js'

/** Replaces the details of a consumer that the client may not see. A client always sees its own. */
const HIDDEN = { clientId: '', remote: '' }

/** Handles client requests about the messages and the tenants of a group. */
export class GroupQueries {
  readonly #context: EngineContext
  readonly #listing: Listing
  readonly #commands: GroupCommands
  readonly #reads: LogReads

  constructor(context: EngineContext, listing: Listing, commands: GroupCommands, reads: LogReads) {
    this.#reads = reads
    this.#context = context
    this.#listing = listing
    this.#commands = commands
  }

  /** Handles LISTREQ. @throws GomqError NO_SUCH_GROUP, NOT_AUTHORIZED */
  list(connection: Connection, { requestId, group: name, state, from, countMax }: ListreqPacket): void {
    const principal = new Principal(this.#context.authorizer, connection.identity)
    const group = this.#groupOf(principal, name)
    checkReadsGroup(principal, group)
    const answer = (messages: ListedMessage[]) =>
      this.#context.send(connection.id, { type: PacketType.LISTRESP, requestId, messages })
    if (state !== 'in work') return this.#listWaiting(principal, name, from, countMax, answer)
    const isShown = maySeeConsumers(principal, group)
    answer(
      this.#listing.inWorkOf(name, from, countMax).map(({ attempt, sinceMs, ...message }) => ({
        ...message,
        ...(!isShown && message.remote !== connection.remote && HIDDEN),
        attempts: attempt,
        atMs: sinceMs,
        error: null,
      })),
    )
  }

  #listWaiting(
    principal: Principal,
    name: string,
    from: number,
    countMax: number,
    answer: (messages: ListedMessage[]) => void,
  ): void {
    const waiting = this.#listing.waitingOf(name, from, countMax)
    // Only the log knows the topic of a message. It is not needed for a client that may see all topics.
    const seesAll = maySeeMessage(principal, undefined)
    const unsure = seesAll ? [] : waiting.filter(({ error }) => error !== null)
    const offsets = unsure.map(({ offset }) => offset)
    this.#reads.readEach(
      offsets,
      () => true,
      Number.POSITIVE_INFINITY,
      (batch) => {
        const [from, to] = [baseOffsetOf(batch), nextOffsetOf(batch)]
        return new Set(
          offsets.filter((offset) => offset >= from && offset < to && maySeeStored(principal, batch, offset)),
        )
      },
      ({ kept }) =>
        answer(
          waiting.map(({ offset, attempts, dueMs, error }) => ({
            offset,
            attempts,
            atMs: dueMs,
            clientId: null,
            remote: null,
            error: seesAll || kept.get(offset)?.has(offset) ? error : null,
          })),
        ),
    )
  }

  /** Handles RETRYREQ. @throws GomqError NO_SUCH_GROUP, NOT_AUTHORIZED */
  retry(connection: Connection, packet: RetryreqPacket, nowMs: number): void {
    const { requestId } = packet
    const answerOf = (result: number | GomqError) =>
      result instanceof GomqError
        ? { type: PacketType.ERROR, requestId, code: result.code, message: result.message }
        : { type: PacketType.RETRYRESP, requestId, count: result }
    this.#context.calls.once(connection, packet, answerOf, (reply) => this.#retry(connection, packet, nowMs, reply))
  }

  #retry(
    connection: Connection,
    { group: name, isCancelled, offsets }: RetryreqPacket,
    nowMs: number,
    reply: Reply<number | GomqError>,
  ): void {
    const principal = new Principal(this.#context.authorizer, connection.identity)
    checkManagesGroup(principal, this.#groupOf(principal, name))
    if (isCancelled && (connection.knowsLevel4 || this.#context.queue.featureLevel >= JOBS_LEVEL)) {
      const handleUnsupported = (error: GomqError) => {
        reply(error)
        return false
      }
      return this.#commands.cancelUnbegun(name, offsets, Object.assign(reply, { handleUnsupported }))
    }
    const waiting = this.#listing.waitingAmong(name, [...new Set(offsets)] as Offset[])
    this.#commands[isCancelled ? 'cancel' : 'retryNow'](name, waiting, nowMs, reply)
  }

  /** Handles TENANTREQ. @throws GomqError NO_SUCH_GROUP, NOT_AUTHORIZED, INVALID_ARGUMENT, LIMIT_EXCEEDED */
  tenants(connection: Connection, packet: TenantreqPacket, nowMs: number): void {
    const { requestId, group: name, tenant, countMax, change } = packet
    const { authorizer, calls, send } = this.#context
    const principal = new Principal(authorizer, connection.identity)
    const type = PacketType.TENANTRESP
    if (change === null) {
      checkReadsGroup(principal, this.#groupOf(principal, name))
      return this.#commands.tenants.list(name, tenant ?? undefined, countMax, (tenants) =>
        send(connection.id, { type, requestId, tenants: connection.knowsLevel5 ? tenants : tenants.map(withoutBurst) }),
      )
    }
    calls.once(
      connection,
      packet,
      () => ({ type, requestId, tenants: [] }),
      (reply: Reply<number>) => {
        checkManagesGroup(principal, this.#groupOf(principal, name))
        if (tenant === null) throw new GomqError('INVALID_ARGUMENT', 'a change of limits needs the name of a tenant')
        this.#commands.tenants.set(name, tenant, change, nowMs, reply)
      },
    )
  }

  #groupOf(principal: Principal, name: string): Group {
    return visibleGroup(principal, name, this.#context.state.groups.get(name))
  }
}

/** Clients before 0.5.0 cannot decode a rate with a burst. */
function withoutBurst(tenant: TenantInfo): TenantInfo {
  return { ...tenant, rate: tenant.rate && { count: tenant.rate.count, perMs: tenant.rate.perMs } }
}
