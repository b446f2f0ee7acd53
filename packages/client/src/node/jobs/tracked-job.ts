import type { FollowUp } from '../../session/publishing/follow-up.js'

/** A job that runs while its broker is nearly full. Those of one worker share `handlePromoted`. */
export interface TrackedJob extends Pick<FollowUp, 'group' | 'handlePromoted'> {
  readonly offsets: number[]
  readonly priority: number
}

const KEY = Symbol.for('gomq.handlerThread')
const shared = globalThis as { [KEY]?: object }
shared[KEY] ??= {}

/** What the thread of a handler runs. It is global, because the handler's file loads its own copy of the client. */
export const handlerThread: { running?: TrackedJob | undefined } = shared[KEY]
