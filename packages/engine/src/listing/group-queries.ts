import {
  baseOffsetOf,
  errorPacketOf,
  GomqError,
  type ListedMessage,
  type ListreqPacket,
  type Offset,
  PacketType,
  type RetryreqPacket,
  type TenantInfo,
  type TenantreqPacket,
} from '@gomq/protocol'
import {
  checkManagesGroup,
  checkReadsGroup,
  maySeeConsumers,
  maySeeMessage,
  visibleGroup,
} from '../access/group-access.js'
import { Principal } from '../access/principal.js'
import type { Reply } from '../calls/reply.js'
import type { Connection } from '../connections/connection.js'
import type { EngineContext } from '../context/engine-context.js'
import type { GroupCommands } from '../groups/operating/group-commands.js'
import { readVisible } from '../groups/operating/visible-messages.js'
import type { LogReads } from '../log/log-reads.js'
import type { Group } from '../state/groups/groups.js'
import type { Listing } from './listing.js'

/** A page of the messages of a group, as in LISTREQ. */
export type MessagesQuery = Pick<ListreqPacket, 'group' | 'state' | 'from' | 'countMax'>

/** Which tenants of a group are wanted. */
export interface TenantsQuery {
  readonly group: string
  /** The one tenant that is wanted. */
  readonly tenant: string | undefined
  readonly countMax: number
  readonly isWanted?: (tenant: Omit<TenantInfo, 'oldestAt'>) => boolean
}

/**
 * Answers requests about the messages and the tenants of a group, for packets and for HTTP. It checks all permissions.
 */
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
  list(connection: Connection, packet: ListreqPacket): void {
    const { authorizer, send } = this.#context
    const answer = (messages: ListedMessage[]) =>
      send(connection.id, { type: PacketType.LISTRESP, requestId: packet.requestId, messages })
    // Clients expect texts for a message in work.
    const withTexts = (each: ListedMessage) => ({ ...each, clientId: each.clientId ?? '', remote: each.remote ?? '' })
    this.listMessages(new Principal(authorizer, connection.identity), packet, connection.remote, (messages) =>
      answer(packet.state === 'in work' ? messages.map(withTexts) : messages),
    )
  }

  /**
   * Lists the messages that are in work, or wait for a retry. Consumers and errors that the user may not see are null.
   * @param remote  the address and port of the caller, which always sees its own consumers
   * @throws GomqError NO_SUCH_GROUP, NOT_AUTHORIZED
   */
  listMessages(
    principal: Principal,
    { group: name, state, from, countMax }: MessagesQuery,
    remote: string,
    then: (messages: ListedMessage[]) => void,
  ): void {
    const group = this.#groupOf(principal, name)
    checkReadsGroup(principal, group)
    const nobody = { clientId: null, remote: null }
    if (state === 'in work') {
      const isShown = maySeeConsumers(principal, group)
      return then(
        this.#listing.inWorkOf(name, from, countMax).map(({ attempt, sinceMs, ...message }) => ({
          ...message,
          ...(!isShown && message.remote !== remote && nobody),
          attempts: attempt,
          atMs: sinceMs,
          error: null,
        })),
      )
    }
    const waiting = this.#listing.waitingOf(name, from, countMax)
    const seesAll = maySeeMessage(principal, undefined)
    const unsure = seesAll ? [] : waiting.flatMap(({ offset, error }) => (error === null ? [] : offset))
    const offsetAt = (batch: Uint8Array, index: number) => baseOffsetOf(batch) + index
    readVisible(this.#reads, principal, unsure, offsetAt, (seen) =>
      then(
        waiting.map(({ offset, attempts, dueMs, error }) => ({
          offset,
          attempts,
          atMs: dueMs,
          ...nobody,
          error: seesAll || seen.has(offset) ? error : null,
        })),
      ),
    )
  }

  /**
   * Lists the busiest tenants.
   * @param then  also gets the number of all wanted tenants
   * @throws GomqError NO_SUCH_GROUP, NOT_AUTHORIZED, INVALID_ARGUMENT
   */
  listTenants(
    principal: Principal,
    { group, tenant, countMax, isWanted }: TenantsQuery,
    then: (tenants: TenantInfo[], total: number) => void,
  ): void {
    // The name of a tenant is a part of its messages.
    checkReadsGroup(principal, this.#groupOf(principal, group))
    this.#commands.tenants.list(group, tenant, countMax, then, isWanted, principal)
  }

  /** Handles RETRYREQ. @throws GomqError NO_SUCH_GROUP, NOT_AUTHORIZED */
  retry(connection: Connection, packet: RetryreqPacket, nowMs: number): void {
    const { requestId, group: name, isCancelled, offsets } = packet
    const answerOf = (result: number | GomqError) =>
      result instanceof GomqError
        ? errorPacketOf(requestId, result)
        : { type: PacketType.RETRYRESP, requestId, count: result }
    this.#context.calls.once(connection, packet, answerOf, (reply) => {
      const principal = new Principal(this.#context.authorizer, connection.identity)
      checkManagesGroup(principal, this.#groupOf(principal, name))
      if (isCancelled) return this.#commands.cancelUnstarted(name, offsets, reply)
      const waiting = this.#listing.waitingAmong(name, [...new Set(offsets)] as Offset[])
      this.#commands.retryNow(name, waiting, nowMs, reply)
    })
  }

  /** Handles TENANTREQ. @throws GomqError NO_SUCH_GROUP, NOT_AUTHORIZED, INVALID_ARGUMENT, LIMIT_EXCEEDED */
  tenants(connection: Connection, packet: TenantreqPacket, nowMs: number): void {
    const { requestId, group: name, tenant, countMax, change } = packet
    const { authorizer, calls, send } = this.#context
    const principal = new Principal(authorizer, connection.identity)
    const type = PacketType.TENANTRESP
    if (packet.isReset) return this.#resetUsed(connection, principal, packet)
    if (change === null)
      return this.listTenants(principal, { group: name, tenant: tenant ?? undefined, countMax }, (tenants) =>
        send(connection.id, { type, requestId, tenants }),
      )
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

  #resetUsed(connection: Connection, principal: Principal, packet: TenantreqPacket): void {
    const { requestId, group: name, tenant } = packet
    const answerOf = (result: number | GomqError) =>
      result instanceof GomqError
        ? errorPacketOf(requestId, result)
        : { type: PacketType.TENANTRESP, requestId, tenants: [], cleared: result }
    this.#context.calls.once(connection, packet, answerOf, (reply) => {
      checkManagesGroup(principal, this.#groupOf(principal, name))
      this.#commands.tenants.resetUsed(name, tenant, reply)
    })
  }

  #groupOf(principal: Principal, name: string): Group {
    return visibleGroup(principal, name, this.#context.state.groups.get(name))
  }
}
