import { FEATURE_LEVEL_KIND } from '../committed-state.js'
import { elementsOf, StateRows } from '../state-rows.js'

/** Yields the reader once for each row, if the entry of a snapshot has this kind. */
export function* rowsOf(entry: Uint8Array, wanted: number): Generator<StateRows> {
  const elements = elementsOf(entry)
  const [kind, , , wrapped] = elements
  if (kind === FEATURE_LEVEL_KIND && wrapped !== undefined) yield* rowsOf(wrapped as Uint8Array, wanted)
  if (kind !== wanted) return
  const rows = new StateRows(elements)
  for (let i = 0; i < rows.count; i++) yield rows
}
