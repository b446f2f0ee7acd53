import { useLayoutEffect, useState } from 'preact/hooks'

const counters = new Set<() => void>()

/** Tells the whole page that the user has changed something in the broker. */
export function countChange(): void {
  for (const count of counters) count()
}

/** A number that grows with each change by the user. A component that keeps answers reads them again when it does. */
export function useChangeCount(): number {
  const [changes, setChanges] = useState(0)
  useLayoutEffect(() => {
    const count = () => setChanges((before) => before + 1)
    counters.add(count)
    return () => void counters.delete(count)
  }, [])
  return changes
}
