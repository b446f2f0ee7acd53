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
import { maySeeSchedule, noSuchSchedule, scheduleGuard } from '../access/schedule-access.js'
import type { Reply } from '../calls/reply.js'
import type { Connection } from '../connections/connection.js'
import type { EngineContext } from '../context/engine-context.js'
import { SCHEDULES_READ_PER_TURN } from '../limits.js'
import type { Schedule } from '../state/delays/schedules.js'
import type { ScheduleRunner } from './schedule-runner.js'
import { type AnsweredSchedule, scheduleWarning } from './schedule-warning.js'

/** Handles the requests of clients about schedules. */
export class ScheduleRequests {
  readonly #context: EngineContext
  readonly #scheduleRunner: ScheduleRunner
  /** The lists that need further turns, because their users may see few of the schedules. */
  readonly #lists: Generator<void>[] = []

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
      if (action === 'list') return this.#advance(this.#list(connection, packet))
      if (action === 'get') return this.#sendWithJobs(connection, requestId, [this.#visible(connection, name)])
      this.#once(connection, packet, (reply) =>
        this.#scheduleRunner[action](name, scheduleGuard(this.#principalOf(connection), packet.name), atMs, reply),
      )
    })
  }

  /** Must be called in each turn that the engine has asked for. */
  handleWake(): void {
    const list = this.#lists.shift()
    if (list !== undefined) this.#advance(list)
  }

  #advance(list: Generator<void>): void {
    if (!list.next().done) this.#lists.push(list)
    if (this.#lists.length > 0) this.#context.turns.wake()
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

  /** Sends one page. Clients take an empty one for the end, so it looks on until the page is full. */
  *#list(connection: Connection, { requestId, name, prefix }: SchedreqPacket): Generator<void> {
    const principal = this.#principalOf(connection)
    const page: Schedule[] = []
    let count = 0
    for (const schedule of this.#context.state.schedules.sorted(prefix ?? '', name)) {
      if (maySeeSchedule(principal, schedule) && page.push(schedule) === LISTED_SCHEDULES_MAX) break
      if (++count % SCHEDULES_READ_PER_TURN > 0) continue
      yield
      if (this.#context.connections.get(connection.id) === undefined) return
    }
    this.#sendWithJobs(connection, requestId, page)
  }

  /** @throws GomqError NO_SUCH_SCHEDULE */
  #visible(connection: Connection, name: string): Schedule {
    const schedule = this.#context.state.schedules.get(name)
    if (schedule === undefined || !maySeeSchedule(this.#principalOf(connection), schedule)) throw noSuchSchedule(name)
    return schedule
  }

  #sendWithJobs(connection: Connection, requestId: number, visible: readonly Schedule[]): void {
    const principal = this.#principalOf(connection)
    const answer = this.#answerOf(requestId, visible)
    const schedules = answer.schedules.map((each, i) =>
      isOfQueue(each.topic) && principal.mayRead(each.topic) ? { ...each, message: visible[i]!.message } : each,
    )
    this.#context.send(connection.id, { ...answer, schedules })
  }

  #principalOf({ identity }: Connection): Principal {
    return new Principal(this.#context.authorizer, identity)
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
