import type { GomqError } from '@gomq/protocol'

/** The part of a subscription that a client may read. */
export interface Readable {
  /** Topic filters that together match exactly the readable topics, except for those in `denied`. */
  readonly filters: readonly string[]
  /** Topics that match one of these filters are excluded. */
  readonly denied: readonly string[]
}

/** The identity of a connected client. */
export interface Identity {
  /** Null: no particular user. */
  readonly user: string | null
}

/** The data with which a client authenticates. */
export interface Credentials {
  readonly clientId: string
  /** Name of a SASL mechanism, such as `PLAIN`; null: the client sends no credentials. */
  readonly authMethod: string | null
  readonly authData: Uint8Array | null
  /** Address of the client. */
  readonly remote: string
  /** The user that the client has already authenticated as; missing: none. */
  readonly user?: string | undefined
  /** Set for a connection inside the broker that many users share. The broker has already checked each request. */
  readonly isOwn?: true | undefined
}

/**
 * Decides what each user may do. It is called when a request arrives, before anything is stored, and answers at once. A
 * refusal is the error for the client: AUTH_FAILED, NOT_AUTHORIZED or another one.
 */
export interface Authorizer {
  connect(credentials: Credentials): Identity | GomqError
  /** Also called for a will: when the client connects, and when the will is due. */
  mayPublish(identity: Identity, topic: string): GomqError | undefined
  /** Whether a rule forbids the topic expressly. Missing: no rule does. */
  isDenied?(identity: Identity, topic: string): boolean
  /** Whether {@link isDenied} is true for any topic. Only then are the user's dead letters checked. Missing: no. */
  hasDenials?(identity: Identity): boolean
  maySubscribe(identity: Identity, filter: string): GomqError | undefined
  /**
   * The part of the filters that the user may read, or the error if the subscription is refused. Without this method,
   * {@link maySubscribe} allows or refuses each filter as a whole.
   * @param isPartial  whether the client accepts a part of what the filters match
   */
  readableOf?(identity: Identity, filters: readonly string[], isPartial: boolean): Readable | GomqError
  /**
   * Checks whether the user may administer the topics of the filter. Without this method, every user who may subscribe
   * may also administer.
   */
  mayAdminister?(identity: Identity, filter: string): GomqError | undefined
  /** Checks whether the user may change users and the cluster. Without this method, it must administer `#`. */
  mayAdministerBroker?(identity: Identity): GomqError | undefined
  /** Whether the user has a role. Missing: there are no roles. */
  hasRole?(identity: Identity, role: string): boolean
  /** Checks whether the user may monitor the broker. Without this method, every administrator may. */
  mayMonitor?(identity: Identity): GomqError | undefined
  /**
   * The current identity of the owner of a session without a connection. Undefined: the owner no longer exists, and the
   * will of the session is not published. If this method is missing, wills are published.
   */
  ownerOf?(user: string | null, clientId: string): Identity | undefined
}

/** Whether a client may subscribe to all these topic filters. */
export function mayRead(authorizer: Authorizer, identity: Identity, filters: readonly string[]): boolean {
  return filters.every((filter) => authorizer.maySubscribe(identity, filter) === undefined)
}

const ANYBODY: Identity = { user: null }

/**
 * Allows everything. A broker without another authorizer listens only on loopback addresses, unless its operator has
 * allowed more.
 */
export const allowAll: Authorizer = {
  connect: () => ANYBODY,
  mayPublish: () => undefined,
  maySubscribe: () => undefined,
}
