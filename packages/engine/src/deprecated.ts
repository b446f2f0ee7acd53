// Names that earlier releases exported. Programs still use them; new code does not.
import type { Offset, RetentionPolicy } from '@gomq/protocol'
import type { Commands } from './commands.js'
import type { GroupCommands } from './groups/operating/group-commands.js'
import type { WantedFloor } from './retention/retention.js'
import { type PinnedOffsets, pinnedOffsetsOf } from './state/retention/retention-rules.js'
import type { UserChange } from './users/user-commands.js'

/** @deprecated  use {@link pinnedOffsetsOf} */
export const retainedOffsetsOf: typeof pinnedOffsetsOf = pinnedOffsetsOf

/** The former methods of `Engine`. */
export abstract class DeprecatedEngineMethods {
  abstract get commands(): Commands
  abstract get isLeading(): boolean
  abstract pinnedOffsets(): PinnedOffsets

  /** @deprecated  use `commands.groups` */
  get groups(): GroupCommands {
    return this.commands.groups
  }

  /** @deprecated  use `pinnedOffsets` */
  retainedOffsets(): PinnedOffsets {
    return this.pinnedOffsets()
  }

  /** @deprecated  use `commands.policies.handleSurvey` while `isLeading` */
  handleSurvey(floors: readonly WantedFloor[], version: number, nowMs: number): Offset | undefined {
    return this.isLeading ? this.commands.policies.handleSurvey(floors, version, nowMs) : undefined
  }

  /** @deprecated  use `commands.needFeatureLevel` */
  needFeatureLevel(level: number, what: string, nowMs: number): void {
    this.commands.needFeatureLevel(level, what, nowMs)
  }

  /** @deprecated  use `commands.publishing.publishTogether` */
  publishTogether(batches: readonly Uint8Array[], nowMs: number): Offset[] {
    return this.commands.publishing.publishTogether(batches, nowMs)
  }

  /** @deprecated  use `commands.policies.put` */
  putPolicy(policy: RetentionPolicy, nowMs: number, onCommitted?: () => void): void {
    this.commands.policies.put(policy, nowMs, onCommitted)
  }

  /** @deprecated  use `commands.policies.remove` */
  removePolicy(filter: string, nowMs: number, onCommitted?: () => void): void {
    this.commands.policies.remove(filter, nowMs, onCommitted)
  }

  /** @deprecated  use `commands.policies.deleteTopic` */
  deleteTopic(topic: string, nowMs: number, onCommitted?: () => void): void {
    this.commands.policies.deleteTopic(topic, nowMs, onCommitted)
  }

  /** @deprecated  use `commands.users.change` */
  changeUsers(change: UserChange, nowMs: number, by?: string): void {
    this.commands.users.change(change, nowMs, by)
  }

  /** @deprecated  use `commands.sessions.forget` */
  forgetSession(clientId: string, nowMs: number, onCommitted?: () => void): void {
    this.commands.sessions.forget(clientId, nowMs, onCommitted)
  }

  /** @deprecated  use `commands.subscriptions.forget` */
  forgetSubscription(clientId: string, name: string, nowMs: number, onCommitted?: () => void): void {
    this.commands.subscriptions.forget(clientId, name, nowMs, onCommitted)
  }
}
