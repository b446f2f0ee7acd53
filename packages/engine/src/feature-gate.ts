import { FEATURE_LEVEL_MAX, GomqError, type ReadableLevel } from '@gomq/protocol'
import type { EngineContext } from './engine-context.js'

/** A broker without a cluster can read everything that it writes itself. */
const OWN: ReadableLevel = { level: FEATURE_LEVEL_MAX, reason: 'this version reads no higher level' }

/**
 * Raises the log's feature level to `level` if it is lower, with a record that older versions cannot skip. The level is
 * raised only when a feature needs it. So an operator who has only upgraded can still go back to the older version
 * (docs/decisions/0031).
 */
export function needFeatureLevel(
  { queue, options }: Pick<EngineContext, 'queue' | 'options'>,
  level: number,
  what: string,
  nowMs: number,
): void {
  if (queue.featureLevel >= level) return
  const readable = options.readableLevel?.() ?? OWN
  if (readable.level < level)
    throw new GomqError(
      'UNSUPPORTED_FEATURE',
      `${what} needs feature level ${level}, and not every broker is known to allow it: ${readable.reason}; 'gomqctl cluster' shows what each one allows`,
    )
  queue.raiseFeatureLevel(level, nowMs)
}

/** Like {@link needFeatureLevel}, for what the broker can do without. @returns whether the log has the level now */
export function tryFeatureLevel(context: EngineContext, level: number, what: string, nowMs: number): boolean {
  const { queue, options } = context
  if (Math.max(queue.featureLevel, options.readableLevel?.().level ?? level) < level) return false
  context.needFeatureLevel(level, what, nowMs)
  return true
}
