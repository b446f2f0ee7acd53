import {
  errorPacketOf,
  GomqError,
  isOfQueue,
  LISTED_SCHEDULES_MAX,
  type ListedSchedule,
  type Offset,
  PacketType,
  type SchedreqPacket,
  type SchedrespPacket,
  type SchedulePacket,
  topicOf,
} from '@gomq/protocol'
import { Principal } from '../access/principal.js'
import { maySeeSchedule, scheduleGuard } from '../access/schedule-access.js'
import type { Reply } from '../calls/reply.js'
import type { Connection } from '../connections/connection.js'
import type { EngineContext } from '../context/engine-context.js'
import type { Schedule } from '../state/delays/schedules.js'
import type { ScheduleRunner } from './schedule-runner.js'
import { type AnsweredSchedule, scheduleWarning } from './schedule-warning.js'

/** Handles the requests of clients about schedules. */
export class ScheduleRequests {
  readonly #context: EngineContext
  readonly #scheduleRunner: ScheduleRunner

  constructor(context: EngineContext, scheduleRunner: ScheduleRunner) {
    this.#context = context
    this.#scheduleRunner = scheduleRunner
  }

  /** Handles SCHEDULE. Answers with the errors of `ScheduleRunner.put`. */
  put(connection: Connection, packet: SchedulePacket, nowMs: number): void {
    this.#inOrder(connection, packet, nowMs, (atMs) =>
      this.#once(connection, packet, (reply) =>
        this.#scheduleRunner.put(
          { ...packet, user: connection.identity.user ?? undefined },
          connection,
          scheduleGuard(this.#principalOf(connection), packet.name),
          atMs,
          reply,
        ),
      ),
    )
  }

  /** Handles SCHEDREQ. May answer with NO_SUCH_SCHEDULE or NOT_AUTHORIZED. */
  handle(connection: Connection, packet: SchedreqPacket, nowMs: number): void {
    const { requestId, action, name } = packet
    this.#inOrder(connection, packet, nowMs, (atMs) => {
      if (action === 'list') return this.#context.send(connection.id, this.#pageAfter(connection, requestId, name))
      this.#once(connection, packet, (reply) =>
        this.#scheduleRunner[action](name, scheduleGuard(this.#principalOf(connection), packet.name), atMs, reply),
      )
    })
  }

  /** Runs a request after the runs that precede it, and sends its refusal. */
  #inOrder(
    connection: Connection,
    packet: SchedulePacket | SchedreqPacket,
    nowMs: number,
    run: (atMs: number) => void,
  ): void {
    this.#scheduleRunner.afterPassedRuns(nowMs, (atMs) => {
      try {
        run(atMs)
      } catch (error) {
        if (!(error instanceof GomqError)) throw error
        this.#context.notifyEnded(connection, packet, error)
        this.#context.send(connection.id, errorPacketOf(packet.requestId, error))
      }
    })
  }

  #once(
    connection: Connection,
    packet: SchedulePacket | SchedreqPacket,
    run: (reply: Reply<AnsweredSchedule>) => void,
  ): void {
    const principal = this.#principalOf(connection)
    this.#context.calls.once(
      connection,
      packet,
      (schedule: AnsweredSchedule) => this.#answerOf(packet.requestId, [schedule]),
      run,
      (known) =>
        known.type !== PacketType.SCHEDRESP ||
        known.schedules.every(({ topic }) => principal.maySee(topic) || principal.mayPublish(topic)),
    )
  }

  #answerOf(requestId: number, schedules: readonly AnsweredSchedule[]): SchedrespPacket {
    const all = schedules.map((schedule) => listed(schedule, scheduleWarning(schedule, this.#context.state.groups)))
    return { type: PacketType.SCHEDRESP, requestId, schedules: all }
  }

  #pageAfter(connection: Connection, requestId: number, name: string): SchedrespPacket {
    const [principal, visible] = [this.#principalOf(connection), this.#visibleAfter(connection, name)]
    const answer = this.#answerOf(requestId, visible)
    const schedules = answer.schedules.map((each, i) =>
      isOfQueue(each.topic) && principal.mayRead(each.topic) ? { ...each, message: visible[i]!.message } : each,
    )
    return { ...answer, schedules }
  }

  #principalOf({ identity }: Connection): Principal {
    return new Principal(this.#context.authorizer, identity)
  }

  /** One page of the schedules after `name` that the client may see. */
  #visibleAfter(connection: Connection, name: string): Schedule[] {
    const principal = this.#principalOf(connection)
    return [...this.#context.state.schedules.values()]
      .filter((schedule) => schedule.name > name && maySeeSchedule(principal, schedule))
      .sort((a, b) => (a.name < b.name ? -1 : 1))
      .slice(0, LISTED_SCHEDULES_MAX)
  }
}

function listed(schedule: Schedule, warning: string | null): ListedSchedule {
  const { name, message, settings, isPaused, nextMs, publishedMs, runCount } = schedule
  const offset = schedule.offset as Offset | null
  return {
    name,
    topic: topicOf(message),
    settings,
    isPaused,
    nextMs,
    publishedMs,
    offset,
    ...(warning !== null && { warning }),
    ...(runCount !== undefined && { runCount }),
  }
}
