import { useState } from 'preact/hooks'

/** What the browser's history keeps of a visit, so that Back returns to the same place. */
interface Place {
  /** The link by which the user has left, and how far the page was scrolled then. */
  readonly left?: { readonly href: string; readonly scrollY: number }
  /** The positions in lists. */
  readonly [list: string]: unknown
}

/** The content of a page may take this long to arrive. */
const ARRIVAL_MS_MAX = 5000

function place(): Place {
  return history.state ?? {}
}

function remember(more: Place): void {
  history.replaceState({ ...place(), ...more }, '')
}

/** A state that survives Back and a reload. @param key  unique on its page */
export function usePlace<Value>(key: string, initial: Value): [Value, (value: Value) => void] {
  const [value, setValue] = useState((place()[key] as Value | undefined) ?? initial)
  const keep = (next: Value) => {
    remember({ [key]: next })
    setValue(next)
  }
  return [value, keep]
}

/** Notes each link that the user follows from a page. */
export function rememberLinks(): void {
  addEventListener('click', ({ target }) => {
    const href = (target as Element).closest('main a')?.getAttribute('href')
    if (href) remember({ left: { href, scrollY } })
  })
}

/** After Back, scrolls to the link that the user has followed and focuses it, as soon as the page has it. */
export function returnToLink(): void {
  const { left } = place()
  if (left === undefined) return
  whileContentArrives(() => {
    const link = document.querySelector<HTMLElement>(`main a[href="${CSS.escape(left.href)}"]`)
    scrollTo(0, left.scrollY)
    if (document.activeElement?.matches('body, h1')) link?.focus({ preventScroll: true })
    return link !== null && Math.abs(scrollY - left.scrollY) < 1
  })
}

/** After a change, which may remove or disable its button, gives a lost focus to the heading. */
export function keepFocus(): void {
  whileContentArrives(() => {
    focusLostPage()
    return false
  })
}

/** Before a new filter replaces the fields of a page: gives the focus to the successor of the field that has it. */
export function keepFieldFocus(): void {
  const name = document.activeElement?.getAttribute('name')
  setTimeout(() => {
    if (name && document.activeElement === document.body)
      document.querySelector<HTMLElement>(`main [name="${CSS.escape(name)}"]`)?.focus()
    focusLostPage()
  })
}

/** Gives the focus to the heading, if no element has it. */
export function focusLostPage(): void {
  if (document.activeElement === document.body) document.querySelector('h1')?.focus({ preventScroll: true })
}

/** Calls `isDone` after each change of the page, until it returns true or the user acts. */
function whileContentArrives(isDone: () => boolean): void {
  const watcher = new MutationObserver(() => isDone() && stop())
  const stop = () => watcher.disconnect()
  watcher.observe(document.body, { childList: true, subtree: true, attributeFilter: ['disabled'] })
  setTimeout(stop, ARRIVAL_MS_MAX)
  for (const type of ['wheel', 'keydown', 'pointerdown', 'hashchange']) addEventListener(type, stop, { once: true })
}
