import { useState } from 'preact/hooks'

/** The handlers of the element that must keep still under the mouse. */
export interface Area {
  readonly onPointerMove: (event: PointerEvent) => void
  readonly onPointerLeave: () => void
}

/** The value as it was when the mouse came into the area; undefined while the mouse is elsewhere. */
export function useFrozen<Value>(value: Value): readonly [Value | undefined, Area] {
  const [frozen, setFrozen] = useState<Value>()
  return [
    frozen,
    {
      onPointerMove: ({ pointerType }) => pointerType === 'mouse' && setFrozen((before) => before ?? value),
      onPointerLeave: () => setFrozen(undefined),
    },
  ]
}

/** The frozen rows in their places, with their newest contents, and new rows after them. */
export function inPlace<Row>(
  frozen: readonly Row[] | undefined,
  newest: readonly Row[],
  keyOf: (row: Row) => string,
): Row[] {
  return [...new Map([...(frozen ?? []), ...newest].map((row) => [keyOf(row), row])).values()]
}
