import { setTimeout as sleep } from 'node:timers/promises'
import type { Figure, Profile } from '../figure.js'
import type { LoopProfile } from '../profile/profiler.js'
import { toTenths } from '../statistics.js'
import type { Server, Subscriptions, System, Usage } from '../systems/system.js'
import { WorkerProcess } from '../workers/worker-process.js'
import type { Role, WorkerResult } from '../workers/worker-task.js'
import type { WorkloadContext } from './workload.js'

/** One case of a workload, such as `fan-out 10`. */
export interface Case {
  readonly workload: string
  /** Largest number of messages, including the warm-up. */
  readonly messagesMax: number
  readonly messageBytes: number
  /** What an acknowledged message guarantees; by default {@link System.durability}. */
  readonly durability?: string
}

/** Seconds that {@link Stage.rest} waits. In this time the server frees memory that it no longer needs. */
export const REST_SEC = 4

/** The running system, as the `body` of {@link measure} uses it. */
export interface Stage {
  readonly address: string
  prepare(subscriptions: Subscriptions): Promise<void>
  /** Starts a worker, which is connected and waits for its orders. */
  worker(role: Role): Promise<WorkerProcess>
  /** Starts two workers at the same time. */
  workers(first: Role, second: Role): Promise<[WorkerProcess, WorkerProcess]>
  /** Starts to count CPU time and growth of memory. Call it before the order to start. */
  begin(): void
  /** Waits for some seconds. @returns what the server has used in this time */
  rest(): Promise<Used>
}

/** What the `body` of {@link measure} returns. */
export interface Found {
  /** The worker whose rate and latency are reported. */
  readonly figure: WorkerResult
  /** All workers whose CPU time counts. */
  readonly all: readonly WorkerResult[]
  /** Messages that were published or read in the measurement, and in the warm-up before. */
  readonly messages: number
  readonly warmed?: number
  /** Number of deliveries by which the CPU time is divided; by default the number of messages. */
  readonly operations?: number
  readonly ackLatency?: WorkerResult['latency']
  /** What the server has used while idle, if that is measured. */
  readonly idle?: Used
}

/** The server's CPU time and memory before and after a measurement. */
interface Used {
  readonly before: Usage
  readonly after: Usage
}

/** Starts the system, calls `body` to measure it, and always stops it. */
export async function measure(
  system: System,
  context: WorkloadContext,
  what: Case,
  body: (stage: Stage) => Promise<Found>,
): Promise<Figure> {
  const server = await system.start(context.workDirectory, context.isProfiled)
  const workers: WorkerProcess[] = []
  const { late, cancel } = timeout(context.timeLimitSec, `${what.workload} on ${system.name} was not done`)
  let before = server.usage()
  const startWorker = async (role: Role) => {
    const { compression, isProfiled } = context
    const { messageBytes } = what
    const subject = { system: system.name, address: server.address, messageBytes, compression, isProfiled }
    const worker = new WorkerProcess({ ...subject, ...role }, context.onProgress)
    workers.push(worker)
    await worker.ready()
    return worker
  }
  const stage: Stage = {
    address: server.address,
    prepare: (subscriptions) => system.prepare(server.address, subscriptions),
    worker: startWorker,
    workers: (first, second) => Promise.all([startWorker(first), startWorker(second)]),
    begin: () => {
      server.profiler?.start()
      before = server.usage()
    },
    rest: async () => {
      const before = server.usage()
      await sleep(REST_SEC * 1000)
      return { before, after: server.usage() }
    },
  }
  try {
    const found = await Promise.race([body(stage), late])
    const stored = storedShareOf(server, context, what, found)
    const used = { before, after: server.usage() }
    const profile = profileOf(await server.profiler?.stop(), found.all, used)
    return { ...toFigure(system, what, found, used, stored), ...(profile && { profile }) }
  } finally {
    cancel()
    for (const worker of workers) worker.kill()
    await server.stop()
  }
}

/** Profile of a measurement; undefined if the server has none. */
function profileOf(
  broker: LoopProfile | undefined,
  workers: readonly WorkerResult[],
  { before, after }: Used,
): Profile | undefined {
  if (broker === undefined) return undefined
  const clients = workers.flatMap(({ profile }) => profile ?? [])
  const serverKernelShare = (after.kernelSec - before.kernelSec) / (after.cpuSec - before.cpuSec)
  return { loops: [broker, ...clients], serverKernelShare }
}

function idleOf({ before, after }: Used): NonNullable<Figure['idle']> {
  return {
    rssMiB: Math.round(after.rssBytes / 2 ** 20),
    cpuPercent: toTenths((100 * (after.cpuSec - before.cpuSec)) / REST_SEC),
  }
}

function toFigure(
  system: System,
  what: Case,
  { figure, all, messages, operations = messages, ackLatency, idle }: Found,
  { before, after }: Used,
  storedShare: number | undefined,
): Figure {
  const { workload, messageBytes } = what
  const perOperationUs = (sec: number) => (operations === 0 ? 0 : Math.round((1e8 * sec) / operations) / 100)
  const sum = (field: 'cpuSec' | 'lost' | 'duplicated') => all.reduce((total, each) => total + (each[field] ?? 0), 0)
  const ratePerSec = Math.round(figure.ratePerSec)
  return {
    workload,
    system: system.name,
    durability: what.durability ?? system.durability,
    messages,
    messageBytes,
    ratePerSec,
    ratesPerSec: [ratePerSec],
    ...(figure.latency && { latency: figure.latency }),
    ...(ackLatency && { ackLatency }),
    ...(idle && { idle: idleOf(idle) }),
    clientCpuUs: perOperationUs(sum('cpuSec')),
    serverCpuUs: perOperationUs(after.cpuSec - before.cpuSec),
    serverRssMiB: Math.round(after.rssBytesMax / 2 ** 20),
    serverRssGrowthMiB: Math.round((after.rssBytes - before.rssBytes) / 2 ** 20),
    lost: sum('lost'),
    duplicated: sum('duplicated'),
    ...(storedShare !== undefined && { storedShare }),
  }
}

function storedShareOf(
  server: Server,
  { compression }: WorkloadContext,
  { messageBytes }: Case,
  { messages, warmed = 0 }: Found,
): number | undefined {
  if (compression === undefined || server.storedBytes === undefined || messages === 0) return undefined
  return server.storedBytes / ((warmed + messages) * messageBytes)
}

function timeout(seconds: number, what: string): { readonly late: Promise<never>; readonly cancel: () => void } {
  let timer: NodeJS.Timeout | undefined
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`${what} after ${seconds} s`)), seconds * 1000)
  })
  late.catch(() => undefined)
  return { late, cancel: () => clearTimeout(timer) }
}
