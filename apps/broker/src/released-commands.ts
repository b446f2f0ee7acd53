import type { Commands, GroupCommands, UserChange, WantedFloor } from '@gomq/engine'
import type { Offset, RetentionPolicy } from '@gomq/protocol'

/** The command methods of releases up to 0.2.0, kept for programs that embed a broker. */
export abstract class ReleasedCommands {
  /** See `Broker.command`. */
  abstract command<T>(run: (commands: Commands, nowMs: number) => T): Promise<T>

  /** @deprecated  `command` with `policies.put` */
  putPolicy(policy: RetentionPolicy): Promise<void> {
    return this.command(({ policies }, nowMs) => policies.put(policy, nowMs))
  }

  /** @deprecated  `command` with `policies.remove` */
  removePolicy(filter: string): Promise<void> {
    return this.command(({ policies }, nowMs) => policies.remove(filter, nowMs))
  }

  /** @deprecated  `command` with `policies.deleteTopic` */
  deleteTopic(topic: string): Promise<void> {
    return this.command(({ policies }, nowMs) => policies.deleteTopic(topic, nowMs))
  }

  /** @deprecated  `command` with `policies.handleSurvey` */
  handleSurvey(floors: readonly WantedFloor[], version: number): Promise<void> {
    return this.command(({ policies }, nowMs) => void policies.handleSurvey(floors, version, nowMs))
  }

  /** @deprecated  `command` with `users.change` */
  changeUsers(change: UserChange, by?: string): Promise<void> {
    return this.command(({ users }, nowMs) => users.change(change, nowMs, by))
  }

  /** @deprecated  `command` with `groups` */
  changeGroups<T>(change: (groups: GroupCommands, nowMs: number) => T): Promise<T> {
    return this.command(({ groups }, nowMs) => change(groups, nowMs))
  }

  /** @deprecated  `command` with `sessions.forget` */
  forgetSession(clientId: string): Promise<void> {
    return this.command(({ sessions }, nowMs) => sessions.forget(clientId, nowMs))
  }

  /** @deprecated  `command` with `subscriptions.forget` */
  forgetSubscription(clientId: string, name: string): Promise<void> {
    return this.command(({ subscriptions }, nowMs) => subscriptions.forget(clientId, name, nowMs))
  }

  /** @deprecated  `command` with `publishing.publishTogether` */
  publishTogether(batches: readonly Uint8Array[]): Promise<readonly Offset[]> {
    return this.command(({ publishing }, nowMs) => publishing.publishTogether(batches, nowMs))
  }

  /** @deprecated  `command` with `needFeatureLevel` */
  needFeatureLevel(level: number, what: string): Promise<void> {
    return this.command((commands, nowMs) => commands.needFeatureLevel(level, what, nowMs))
  }
}
