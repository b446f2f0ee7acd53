import { baseOffsetOf, type GomqError } from '@gomq/protocol'
import type { Authorizer, Identity } from './authorizer.js'
import { hiddenLetters } from './letter-access.js'

/** What a user may do with topics. `monitor` and `administer` are about the broker, so their topic is always `#`. */
export type Permission = 'publish' | 'read' | 'manage' | 'monitor' | 'administer'

/**
 * The sender of a packet or an HTTP request, and its permissions. Every answer follows the current permissions. A
 * method whose name begins with `may` or `is` answers a question; a verb throws the authorizer's error.
 */
export class Principal {
  readonly #authorizer: Authorizer
  readonly #identity: Identity
  /** The user to whom the jobs that it adds belong. */
  readonly jobOwner: string | null

  constructor(authorizer: Authorizer, identity: Identity, jobOwner: string | null = identity.user) {
    this.#authorizer = authorizer
    this.#identity = identity
    this.jobOwner = jobOwner
  }

  /** The same user with the same permissions, whose new jobs belong to `owner`. @param owner  null: no user */
  addingFor(owner: string | null): Principal {
    return new Principal(this.#authorizer, this.#identity, owner)
  }

  /** For checks that are made later, when the request is over. */
  get identity(): Identity {
    return this.#identity
  }

  /** Undefined: no particular user. */
  get user(): string | undefined {
    return this.#identity.user ?? undefined
  }

  /** Whether the user may change users and the cluster. Topics may still be {@link isDenied denied} to it. */
  get isAdministrator(): boolean {
    return this.refusalOf('administer', '#') === undefined
  }

  /** Whether the user may monitor the broker, and see groups, sessions and subscriptions of other users. */
  get isMonitor(): boolean {
    return this.refusalOf('monitor', '#') === undefined
  }

  /** Whether the user may read or administer this topic or filter. Lists show only such entries. */
  maySee(filter: string): boolean {
    return this.mayRead(filter) || this.mayManage([filter])
  }

  mayRead(filter: string): boolean {
    return this.refusalOf('read', filter) === undefined
  }

  mayManage(filters: readonly string[]): boolean {
    return filters.every((filter) => this.refusalOf('manage', filter) === undefined)
  }

  mayPublish(topic: string): boolean {
    return this.refusalOf('publish', topic) === undefined
  }

  /** Whether the user has this name, or a role with this name. */
  isOrHasRole(name: string): boolean {
    return this.user === name || (this.#authorizer.hasRole?.(this.#identity, name) ?? false)
  }

  /** Whether any topic {@link isDenied is denied}. */
  get hasDenials(): boolean {
    return this.#authorizer.hasDenials?.(this.#identity) ?? false
  }

  /** Whether a rule forbids the topic expressly. */
  isDenied(topic: string): boolean {
    return this.#authorizer.isDenied?.(this.#identity, topic) ?? false
  }

  /** Whether the record at this offset is the dead letter of a message that is denied to the user. */
  isDeniedLetter(batch: Uint8Array, offset: number): boolean {
    return hiddenLetters(this.#authorizer, this.#identity, batch)?.(offset - baseOffsetOf(batch)) ?? false
  }

  publishes(topic: string): void {
    this.demand(() => this.refusalOf('publish', topic))
  }

  reads(filter: string): void {
    this.demand(() => this.refusalOf('read', filter))
  }

  manages(filter: string): void {
    this.demand(() => this.refusalOf('manage', filter))
  }

  monitors(): void {
    this.demand(() => this.refusalOf('monitor', '#'))
  }

  administers(): void {
    this.demand(() => this.refusalOf('administer', '#'))
  }

  /** Why the user lacks a permission; undefined if the user has it. All other methods ask this one. */
  refusalOf(permission: Permission, filter: string): GomqError | undefined {
    const [authorizer, identity] = [this.#authorizer, this.#identity]
    switch (permission) {
      case 'publish':
        return authorizer.mayPublish(identity, filter)
      case 'read':
        return authorizer.maySubscribe(identity, filter)
      case 'manage':
        return (authorizer.mayAdminister ?? authorizer.maySubscribe).call(authorizer, identity, filter)
      case 'monitor':
        return authorizer.mayMonitor ? authorizer.mayMonitor(identity) : this.refusalOf('administer', filter)
      case 'administer':
        return authorizer.mayAdministerBroker
          ? authorizer.mayAdministerBroker(identity)
          : this.refusalOf('manage', filter)
    }
  }

  /** Throws the refusal, if there is one. */
  protected demand(refusal: () => GomqError | undefined): void {
    const error = refusal()
    if (error !== undefined) throw error
  }
}
