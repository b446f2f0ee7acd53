import { useState } from 'preact/hooks'

/** The handlers of the element that must keep still under the mouse. */
export interface Area {
  readonly onPointerMove: (event: PointerEvent) => void
  readonly onPointerLeave: () => void
}

/** The value as it was when the mouse came into the area; undefined while the mouse is elsewhere. */
export function useHeld<Value>(value: Value): readonly [Value | undefined, Area] {
  const [held, setHeld] = useState<Value>()
  return [
    held,
    {
      onPointerMove: ({ pointerType }) => pointerType === 'mouse' && setHeld((before) => before ?? value),
      onPointerLeave: () => setHeld(undefined),
    },
  ]
}

/** The held rows in their places, with their newest contents, and new rows after them. */
export function inPlace<Row>(
  held: readonly Row[] | undefined,
  newest: readonly Row[],
  keyOf: (row: Row) => string,
): Row[] {
  return [...new Map([...(held ?? []), ...newest].map((row) => [keyOf(row), row])).values()]
}
