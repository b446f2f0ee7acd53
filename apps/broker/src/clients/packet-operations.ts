import type { OperationName } from '@gomq/api'
import { DELAYED_PREFIX, type EngineRequest, type Packet, PacketType, topicOfDelayed } from '@gomq/protocol'

/** The admin operations that the native protocol has, too. */
export type NativeOperation = Extract<
  OperationName,
  | (typeof OF_SCHEDULES)[keyof typeof OF_SCHEDULES]
  | (typeof OF_JOBS)[keyof typeof OF_JOBS]
  | (typeof OF_QUEUES)[keyof typeof OF_QUEUES]
  | `list${'Delayed' | 'InProgress' | 'Waiting' | 'Tenants'}`
  | `set${'Group' | 'Tenant' | 'Schedule'}`
  | 'resetUsed'
  | 'cancelRetries'
  | 'retryNow'
  | 'cancelDelayed'
  | 'deliverDelayed'
  | `${'retry' | 'run' | 'cancel' | 'remove'}Jobs`
>

/** The admin operations that have a packet only if the group is a queue. */
type QueueOperation = Extract<OperationName, 'deleteGroup' | 'listGroups'>

/** An admin operation, with the fields that say what it is about. */
export type NamedOperation = readonly [name: NativeOperation | QueueOperation, input: object]

const OF_SCHEDULES = {
  list: 'listSchedules',
  get: 'listSchedules',
  pause: 'pauseSchedule',
  resume: 'resumeSchedule',
  run: 'runSchedule',
  remove: 'deleteSchedule',
} as const

const OF_JOBS = {
  status: 'getJob',
  result: 'getJob',
  output: 'getJobChunks',
  steps: 'getJobSteps',
  cancel: 'cancelJob',
  children: 'getJobChildren',
} as const

const OF_MANY: Partial<Record<string, NativeOperation>> = {
  retry: 'retryJobs',
  runNow: 'runJobs',
  cancel: 'cancelJobs',
  remove: 'removeJobs',
}

const OF_QUEUES = {
  counts: 'countJobs',
  total: 'countJobs',
  list: 'listJobs',
  get: 'getJob',
  retry: 'retryJob',
  runNow: 'runJob',
  cancel: 'cancelJob',
  remove: 'removeJob',
  update: 'updateJob',
  complete: 'completeJob',
  logs: 'getJob',
  queues: 'countJobs',
} as const

/**
 * The admin operation that a request of the native protocol stands for. Undefined: it publishes, consumes, or belongs
 * to the connection. A JOIN stands for the change that it makes to its group.
 */
export function operationOf(packet: EngineRequest): NamedOperation | undefined {
  switch (packet.type) {
    case PacketType.JOIN:
      return ['setGroup', { name: packet.group }]
    case PacketType.LISTREQ: {
      const { group: name, state } = packet
      if (name.startsWith(DELAYED_PREFIX)) return ['listDelayed', { topic: topicOfDelayed(name) }]
      return [state === 'in work' ? 'listInProgress' : 'listWaiting', { name }]
    }
    case PacketType.RETRYREQ: {
      const { group: name, isCancelled, offsets } = packet
      if (!name.startsWith(DELAYED_PREFIX)) return [isCancelled ? 'cancelRetries' : 'retryNow', { name }]
      return [isCancelled ? 'cancelDelayed' : 'deliverDelayed', { topic: topicOfDelayed(name), offset: offsets[0] }]
    }
    case PacketType.TENANTREQ:
      return [
        packet.isReset ? 'resetUsed' : packet.change === null ? 'listTenants' : 'setTenant',
        { name: packet.group, tenant: packet.tenant ?? undefined },
      ]
    case PacketType.SCHEDULE:
      return ['setSchedule', { name: packet.name }]
    case PacketType.SCHEDREQ:
      return [OF_SCHEDULES[packet.action], packet.action === 'list' ? {} : { name: packet.name }]
    case PacketType.JOBREQ: {
      const { action, group, id, name } = packet
      return [OF_JOBS[action], id === null ? { group, name } : { id }]
    }
    case PacketType.QUEUEREQ: {
      const { action, group, id, selection } = packet
      // A program that adds jobs makes its queue, as `addJob` does.
      if (action === 'create') return undefined
      // A handler that saves its place or writes output does its work, and is no operator.
      if ((action === 'update' && packet.holder) || action === 'write' || action === 'hold' || action === 'unhold')
        return undefined
      if (action === 'delete') return ['deleteGroup', { name: group }]
      if (action === 'workers') return ['listGroups', { name: group }]
      if (action === 'pause' || action === 'resume' || action === 'set') return ['setGroup', { name: group }]
      if (id !== null) return [OF_QUEUES[action], { id }]
      const change = OF_MANY[action]
      if (change === undefined) return [OF_QUEUES[action], { group }]
      const { states, kind, tenant, sinceMs: since, untilMs: until } = selection ?? {}
      return [change, { group, states, kind, tenant, since, until }]
    }
    default:
      return undefined
  }
}

/** The number of jobs that a request has changed, or the amount that it has cleared, if its answer tells. */
export function changedCountOf(answer: Packet | undefined): number | undefined {
  if (answer?.type === PacketType.JOBRESP) return Number(answer.isCancelled)
  if (answer?.type === PacketType.TENANTRESP) return answer.cleared ?? undefined
  return answer?.type === PacketType.QUEUERESP ? answer.counts[0] : undefined
}
