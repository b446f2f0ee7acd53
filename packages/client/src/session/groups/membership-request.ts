import type { DescribedJob, GroupSettings, GroupSettingsPart, Offset, StartPosition } from '@gomq/protocol'

/** What a consumer of a group asks for. */
export interface MembershipRequest {
  readonly group: string
  readonly settings: GroupSettingsPart
  readonly from: StartPosition
  /** How many messages the consumer may hold at a time: queued in the client, or with the program. */
  readonly heldMax: number
  /** How many bytes of messages may be on their way to the client or queued in it. */
  readonly bytesMax: number
  /** How the program takes messages; in a loop by default. */
  readonly consumer?: 'loop' | 'worker' | 'batchWorker'
  /** See `JoinPacket.kinds`. May be a getter, because a program can add kinds while its worker runs. */
  readonly kinds?: string[] | undefined
  /** See `JoinPacket.slots`. A program can change the concurrency while its worker runs. */
  readonly slots?: (() => number) | undefined
  /** See `JoinPacket.process`. */
  readonly process?: string | undefined
}

/** Events of a membership. */
export interface MembershipListener {
  /** A message has arrived, or the membership has ended. */
  handleReadable(): void
  /** The group has stopped dispatching new messages (`isFull`), or has continued. `open` messages are not done. */
  handleWindow?(isFull: boolean, open: number): void
  /** Retention has removed messages in [from, to) before the group delivered them. */
  handleMissed?(from: Offset, to: Offset): void
  /** The group is new, and skips messages that were already stored. The first of them is at `offset`. */
  handlePassedOver?(offset: Offset): void
  /** See `JoinedPacket.hasMissedQos0`. */
  handleMissedQos0?(): void
  /** The client has joined, or the group may have other settings. */
  handleSettings?(settings: GroupSettings, setByWorkers: readonly string[]): void
}

/** Gets the jobs of a queue that have died without a worker. */
export type DeathListener = (jobs: readonly DescribedJob[]) => void
