import { FEATURE_LEVEL_MAX, GomqError, type ReadableLevel } from '@gomq/protocol'
import { NEEDS_FEATURE_LEVEL } from '@gomq/protocol/internal'
import type { EngineContext } from '../engine-context.js'

interface GateContext {
  readonly queue: Pick<EngineContext['queue'], 'featureLevel' | 'raiseFeatureLevel' | 'appendControl'>
  readonly options: Pick<EngineContext['options'], 'readableLevel'>
}

/** A broker without a cluster can read everything that it writes itself. */
const OWN: ReadableLevel = { level: FEATURE_LEVEL_MAX, reason: 'this version reads no higher level' }

/**
 * Raises the log's feature level to `level` if it is lower, with a record that older versions cannot skip. The level is
 * raised only when a feature needs it. So an operator who has only upgraded can still go back to the older version
 * (docs/decisions/0031).
 */
export function needFeatureLevel(context: GateContext, level: number, what: string, nowMs: number): void {
  const refusal = levelRefusal(context, level, what)
  if (refusal !== undefined) throw refusal
  const { queue } = context
  if (queue.featureLevel < level) queue.appendControl([queue.raiseFeatureLevel(level)], nowMs)
}

/** The error that {@link needFeatureLevel} would throw; undefined: the log has the level, or can get it. */
export function levelRefusal({ queue, options }: GateContext, level: number, what: string): GomqError | undefined {
  if (queue.featureLevel >= level) return undefined
  const readable = options.readableLevel?.() ?? OWN
  if (readable.level >= level) return undefined
  return new GomqError(
    'UNSUPPORTED_FEATURE',
    `${what} ${NEEDS_FEATURE_LEVEL} ${level}, and not every broker is known to allow it: ${readable.reason}; 'gomqctl cluster' shows what each one allows`,
  )
}

/** Like {@link needFeatureLevel}, for what the broker can do without. @returns whether the log has the level now */
export function tryFeatureLevel(context: EngineContext, level: number, what: string, nowMs: number): boolean {
  if (!allowsFeatureLevel(context, level)) return false
  context.needFeatureLevel(level, what, nowMs)
  return true
}

/** Whether the log has the level, or could get it now. */
export function allowsFeatureLevel({ queue, options }: GateContext, level: number): boolean {
  return queue.featureLevel >= level || (options.readableLevel?.().level ?? level) >= level
}
