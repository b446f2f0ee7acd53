import {
  FEATURE_LEVEL_JOB_INTERRUPTIONS,
  FEATURE_LEVEL_MAX,
  GomqError,
  jobTraitsOf,
  type ReadableLevel,
} from '@gomq/protocol'
import type { EngineContext } from './engine-context.js'

interface GateContext {
  readonly queue: Pick<EngineContext['queue'], 'featureLevel' | 'raiseFeatureLevel' | 'appendControl'>
  readonly options: Pick<EngineContext['options'], 'readableLevel'>
}

/** A broker without a cluster can read everything that it writes itself. */
const OWN: ReadableLevel = { level: FEATURE_LEVEL_MAX, reason: 'this version reads no higher level' }

/** Whether {@link needFeatureLevel} would succeed now. */
export function allowsFeatureLevel({ queue, options }: GateContext, level: number): boolean {
  return queue.featureLevel >= level || readableLevelOf(options).level >= level
}

/**
 * Raises the log's feature level to `level` if it is lower, with a record that older versions cannot skip. Call it
 * before appending a record above `FEATURE_LEVEL_WRITTEN_MIN`. The level rises only when a feature needs it, so an
 * operator who has only upgraded can still go back to the previous release (docs/decisions/0031).
 * @param what  the feature that needs the level, for the error message
 * @throws GomqError UNSUPPORTED_FEATURE  a broker with a copy of the log cannot read the level, or its level is unknown
 */
export function needFeatureLevel({ queue, options }: GateContext, level: number, what: string, nowMs: number): void {
  if (queue.featureLevel >= level) return
  if (!allowsFeatureLevel({ queue, options }, level))
    throw new GomqError(
      'UNSUPPORTED_FEATURE',
      `${what} needs feature level ${level}, and not every broker is known to allow it: ${readableLevelOf(options).reason}; 'gomqctl cluster' shows what each one allows`,
    )
  queue.appendControl([queue.raiseFeatureLevel(level)], nowMs)
}

/** {@link needFeatureLevel} for the long topic of a new job. An earlier leader would ignore a trait that it lacks. */
export function needLevelOfTraits(context: GateContext, topic: string, nowMs: number): void {
  if (jobTraitsOf(topic).maxInterruptions !== undefined)
    needFeatureLevel(context, FEATURE_LEVEL_JOB_INTERRUPTIONS, "a job's own maxInterruptions", nowMs)
}

function readableLevelOf(options: GateContext['options']): ReadableLevel {
  return options.readableLevel?.() ?? OWN
}
