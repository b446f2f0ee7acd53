import { median, toTenths } from '../../statistics.js'
import { temporaryDirectory } from '../data-directory.js'
import type { Row, StateContext } from '../state-context.js'
import type { Feature, Scenario } from './scenario.js'
import { SCENARIOS } from './scenarios/all.js'
import { Stage } from './stage.js'
import { type Cost, WatchedBroker } from './watched-broker.js'

/** Ten times the work may take so many times as long. */
const RATIO_MAX = 15
/** No work may hold the broker's event loop for longer. */
const PAUSE_MS_MAX = 50
/** The `--entries` at which scenarios have their stated sizes. */
const USUAL_ENTRIES = 100_000
/** How often a row that changes nothing is timed. */
const READS = 3

/** One run of a row. */
export interface Timing extends Cost {
  readonly ms: number
}

/** Times each feature through each interface, at a usual size and at ten times that. */
export async function features(context: StateContext, scenarios: readonly Scenario[] = SCENARIOS): Promise<Row[]> {
  const rows: Row[] = []
  for (const [i, scenario] of scenarios.entries()) {
    const chosen = scenario.features.filter((feature) => isChosen(scenario, feature, context.rows))
    if (chosen.length === 0) continue
    context.onProgress(scenario.name, i / scenarios.length)
    const missing = scenario.missing?.()
    const failed = (error: Error) => [{ scenario: scenario.name, failed: error.message }]
    if (missing !== undefined) rows.push({ scenario: scenario.name, missing })
    else rows.push(...(await measure(scenario, chosen, context).catch(failed)))
  }
  return rows
}

/** The figures of a row, and which bounds they pass. */
export function figuresOf(usual: Timing, large: Timing): Row {
  const ratio = large.ms / usual.ms
  const over = [...(ratio > RATIO_MAX ? ['ratio'] : []), ...(large.pauseMs > PAUSE_MS_MAX ? ['pause'] : [])]
  return {
    '1x ms': toTenths(usual.ms),
    '10x ms': toTenths(large.ms),
    ratio: toTenths(ratio),
    'ratio of broker CPU': toTenths(large.cpuMs / usual.cpuMs),
    'pause ms': toTenths(large.pauseMs),
    'pause, CPU ms': toTenths(large.pauseCpuMs),
    'too high': over.join(', '),
  }
}

function isChosen({ name }: Scenario, { via, work }: Feature, texts: StateContext['rows']): boolean {
  return texts?.some((text) => `${name}: ${work} (${via})`.includes(text)) ?? true
}

async function measure(scenario: Scenario, chosen: readonly Feature[], context: StateContext): Promise<Row[]> {
  using folder = temporaryDirectory(context)
  await using broker = await WatchedBroker.start(folder.path)
  // A multiple of ten, so that scenarios can divide it.
  const size = 10 * Math.ceil((scenario.size * context.entries) / USUAL_ENTRIES / 100)
  const needed = scenario.features.slice(0, scenario.features.indexOf(chosen.at(-1)!) + 1)
  const play = async (name: string, size: number) => {
    await using stage = await Stage.open(broker, name, size)
    const timings = new Map<Feature, Timing>()
    for (const feature of needed) timings.set(feature, await timeWithin(context.timeLimitSec, feature, stage))
    return timings
  }
  // Without a warm-up, the compiler's time at the usual size would hide a high ratio.
  await play('warm', size)
  const [usual, large] = [await play('usual', size), await play('large', 10 * size)]
  return chosen.map((feature) => ({
    scenario: scenario.name,
    work: feature.work,
    through: feature.via,
    size,
    ...figuresOf(usual.get(feature)!, large.get(feature)!),
  }))
}

async function timeWithin(limitSec: number, feature: Feature, stage: Stage): Promise<Timing> {
  const late = Promise.withResolvers<never>()
  using _timer = setTimeout(() => late.reject(new Error(`not done after ${limitSec} s`)), 1000 * limitSec)
  return await Promise.race([time(feature, stage), late.promise]).catch((cause: Error) => {
    throw new Error(`${feature.work}, size ${stage.size}: ${cause.message}`, { cause })
  })
}

async function time({ prepare, run, count, expected, isRead }: Feature, stage: Stage): Promise<Timing> {
  await prepare?.(stage)
  await stage.broker.watch()
  const [times, results]: [number[], unknown[]] = [[], []]
  while (times.length < (isRead ? READS : 1)) {
    const startMs = performance.now()
    results.push(await run(stage))
    times.push(performance.now() - startMs)
  }
  const cost = await stage.broker.cost()
  const wanted = expected?.(stage.size) ?? stage.size
  for (const handled of count ? [await count(stage)] : results)
    if (handled !== wanted) throw new Error(`${handled} items were handled in place of ${wanted}`)
  return { ms: median(times), ...cost }
}
