/** Two presses count as a double click within this time, and within these pixels of a mouse or a finger. */
const DOUBLE_MS = 500
const [MOUSE_PIXELS, FINGER_PIXELS] = [2, 24]

/**
 * Lets one intention press one control. A double click on a button that changes something does not press what its first
 * half has moved under the pointer, and a key that is held down does not press what has got the focus.
 */
export function pressOnce(): void {
  let first: MouseEvent | undefined
  const isSecond = (event: MouseEvent) => first !== undefined && event.target !== first.target && isDouble(first, event)
  const handleClick = (event: MouseEvent) => {
    // The keyboard has no count of clicks.
    if (event.detail === 0) return
    if (isSecond(event)) swallow(event)
    else first = (event.target as Element).closest('.change button') ? event : undefined
  }
  addEventListener('click', handleClick, true)
  // Its second half must not take the focus from the confirmation either.
  addEventListener('mousedown', (event) => isSecond(event) && event.preventDefault(), true)
  for (const type of ['keydown', 'input']) addEventListener(type, () => (first = undefined), true)
  addEventListener('keydown', (event) => event.repeat && isPress(event) && swallow(event), true)
}

function isDouble(first: MouseEvent, second: MouseEvent): boolean {
  const pixels = (second as PointerEvent).pointerType === 'touch' ? FINGER_PIXELS : MOUSE_PIXELS
  const isNear = Math.hypot(second.x - first.x, second.y - first.y) <= pixels
  return second.detail > 1 || (isNear && second.timeStamp - first.timeStamp < DOUBLE_MS)
}

function isPress({ key, target, ctrlKey, metaKey }: KeyboardEvent): boolean {
  return key === 'Enter' && (ctrlKey || metaKey || !(target instanceof HTMLTextAreaElement))
}

function swallow(event: Event): void {
  event.preventDefault()
  event.stopPropagation()
}
