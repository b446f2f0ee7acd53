import { setImmediate as nextTurn } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

/** How many of these objects are still in memory after a garbage collection. */
export async function countAlive(refs: readonly WeakRef<object>[]): Promise<number> {
  setFlagsFromString('--expose-gc')
  const collect = runInNewContext('gc') as () => void
  // A weak reference keeps its object until the end of the turn in which it was made.
  await nextTurn()
  collect()
  return refs.filter((ref) => ref.deref() !== undefined).length
}
