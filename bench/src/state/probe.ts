import { createHistogram, monitorEventLoopDelay, PerformanceObserver } from 'node:perf_hooks'
import { waitedMs } from './waited.js'

// Loaded into the broker before its own code (`--import`). Measures what only the process itself can measure.

/** A request to the probe. */
export type ProbeRequest = { readonly kind: 'memory' } | { readonly kind: 'watch' } | { readonly kind: 'watched' }

/** The answer: bytes after a full garbage collection, or pauses since `watch`. */
export type ProbeAnswer =
  | { readonly kind: 'memory'; readonly heapBytes: number; readonly externalBytes: number; readonly rssBytes: number }
  | { readonly kind: 'watch' }
  | {
      readonly kind: 'watched'
      /** Pauses of the event loop. The timer's own interval of one millisecond is subtracted. */
      readonly p50Ms: number
      readonly p99Ms: number
      readonly p999Ms: number
      readonly maxMs: number
      /**
       * The longest pause, minus the time in which the thread waited for a core. Only known on Linux; elsewhere NaN.
       */
      readonly ownMaxMs: number
      /** The most CPU time of the thread in one pause. It leaves out waits for the disk and other threads. */
      readonly cpuMaxMs: number
      /**
       * Number of pauses of the garbage collector, and the longest one of each kind: 1 young, 4 full, 8 incremental, 16
       * weak callbacks.
       */
      readonly gcCount: number
      readonly gcMaxMs: number
      readonly gcMaxMsByKind: Readonly<Record<string, number>>
    }

const RESOLUTION_MS = 1

let delays = monitorEventLoopDelay({ resolution: RESOLUTION_MS })
let collections = createHistogram()
let longestByKind: Record<string, number> = {}
let ownMaxMs = 0
let cpuMaxMs = 0
let ticker: NodeJS.Timeout | undefined

/** Measures each millisecond how late the event loop is, and how much of that time it waited for a core. */
function watchOwn(): void {
  clearInterval(ticker)
  ownMaxMs = 0
  cpuMaxMs = 0
  let lastCpuMs = threadCpuMs()
  let lastMs = performance.now()
  let lastWaitedMs = waitedMs(process.pid)
  const tick = () => {
    const [nowMs, nowWaitedMs] = [performance.now(), waitedMs(process.pid)]
    ownMaxMs = Math.max(ownMaxMs, nowMs - lastMs - RESOLUTION_MS - (nowWaitedMs - lastWaitedMs))
    const nowCpuMs = threadCpuMs()
    cpuMaxMs = Math.max(cpuMaxMs, nowCpuMs - lastCpuMs)
    lastCpuMs = nowCpuMs
    lastMs = nowMs
    lastWaitedMs = nowWaitedMs
  }
  ticker = setInterval(tick, RESOLUTION_MS).unref()
}

function threadCpuMs(): number {
  const { user, system } = process.threadCpuUsage()
  return (user + system) / 1000
}

new PerformanceObserver((list) => {
  for (const entry of list.getEntries()) {
    const { kind } = (entry as unknown as { detail: { kind: number } }).detail
    collections.record(Math.max(1, Math.round(entry.duration * 1e6)))
    longestByKind[kind] = Math.max(longestByKind[kind] ?? 0, entry.duration)
  }
}).observe({ entryTypes: ['gc'] })

function answer(request: ProbeRequest): ProbeAnswer {
  if (request.kind === 'memory') {
    for (let i = 0; i < 3; i++) (globalThis as { gc?: () => void }).gc?.()
    const { heapUsed, external, rss } = process.memoryUsage()
    return { kind: 'memory', heapBytes: heapUsed, externalBytes: external, rssBytes: rss }
  }
  if (request.kind === 'watch') {
    delays.disable()
    delays = monitorEventLoopDelay({ resolution: RESOLUTION_MS })
    delays.enable()
    collections = createHistogram()
    longestByKind = {}
    watchOwn()
    return { kind: 'watch' }
  }
  const beyond = (ns: number) => Math.max(0, ns / 1e6 - RESOLUTION_MS)
  return {
    kind: 'watched',
    p50Ms: beyond(delays.percentile(50)),
    p99Ms: beyond(delays.percentile(99)),
    p999Ms: beyond(delays.percentile(99.9)),
    maxMs: beyond(delays.max),
    ownMaxMs,
    cpuMaxMs,
    gcCount: collections.count,
    gcMaxMs: collections.max / 1e6,
    gcMaxMsByKind: longestByKind,
  }
}

process.on('message', (request: ProbeRequest) => process.send!(answer(request)))
// The IPC channel must not keep a stopped broker running.
process.channel?.unref()
