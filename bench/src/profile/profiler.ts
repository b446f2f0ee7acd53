import { Session } from 'node:inspector/promises'
import { basename } from 'node:path'

/** Sampling interval: short enough for a profile of a few seconds, long enough not to slow the process down. */
const INTERVAL_US = 500

/** Functions below this fraction of the busy time are omitted, because hundreds have only one or two samples. */
const SHARE_MIN = 0.005

/** The profile of one event loop. */
export interface LoopProfile {
  /** The process of the loop: `broker`, or the task of a worker. */
  readonly process: string
  /** Fraction of the time in which the loop was busy, 0 to 1. Waiting for a core counts as busy. */
  readonly busyShare: number
  /** Self time of each function, as a fraction of the busy time. Highest first, down to 0.5%. */
  readonly functions: readonly { readonly name: string; readonly share: number }[]
}

/** A profile in the format of the inspector. */
export interface Samples {
  readonly nodes: readonly {
    readonly id: number
    readonly callFrame: { readonly functionName: string; readonly url: string }
  }[]
  readonly samples?: readonly number[] | undefined
  readonly timeDeltas?: readonly number[] | undefined
}

/** Profiles the event loop of its own process. */
export class LoopProfiler {
  readonly #process: string
  readonly #session: Session = new Session()

  /** @param process  name for {@link LoopProfile.process} */
  constructor(process: string) {
    this.#process = process
    this.#session.connect()
  }

  async start(): Promise<void> {
    await this.#session.post('Profiler.enable')
    await this.#session.post('Profiler.setSamplingInterval', { interval: INTERVAL_US })
    await this.#session.post('Profiler.start')
  }

  async stop(): Promise<LoopProfile> {
    const { profile } = await this.#session.post('Profiler.stop')
    this.#session.disconnect()
    return summarizeSamples(this.#process, profile)
  }
}

/** Adds up the samples of each function, wherever it was called from. */
export function summarizeSamples(process: string, { nodes, samples = [], timeDeltas = [] }: Samples): LoopProfile {
  const names = new Map(nodes.map(({ id, callFrame }) => [id, nameOf(callFrame)]))
  const times = new Map<string, number>()
  let totalUs = 0
  samples.forEach((id, i) => {
    const us = timeDeltas[i] ?? 0
    const name = names.get(id)!
    // Starting the profiler takes long, and is no work of the program.
    if (name.endsWith('(node:inspector)')) return
    totalUs += us
    times.set(name, (times.get(name) ?? 0) + us)
  })
  const busyUs = totalUs - (times.get('(idle)') ?? 0)
  times.delete('(idle)')
  const functions = [...times].map(([name, us]) => ({ name, share: Math.round((1000 * us) / busyUs) / 1000 }))
  functions.sort((a, b) => b.share - a.share)
  return {
    process,
    busyShare: totalUs === 0 ? 0 : Math.round((1000 * busyUs) / totalUs) / 1000,
    functions: functions.filter(({ share }) => share >= SHARE_MIN),
  }
}

/** A name such as `append (log.js)`; only the function name for native code. */
function nameOf({ functionName, url }: Samples['nodes'][number]['callFrame']): string {
  const name = functionName || '(anonymous)'
  return url === '' ? name : `${name} (${url.startsWith('node:') ? url : basename(url)})`
}
