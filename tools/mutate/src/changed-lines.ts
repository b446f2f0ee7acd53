/** The lines that a diff without context adds or changes, as Stryker names them: `src/log.ts:12-15`. */
export function changedLines(diff: string): string[] {
  return diff.split(/^diff --git /m).flatMap((part) => {
    const path = /^\+\+\+ b\/(.+)$/m.exec(part)?.[1]
    return [...part.matchAll(/^@@ \S+ \+(\d+)(?:,(\d+))? @@/gm)]
      .filter(([, , count]) => count !== '0')
      .map(([, first, count = 1]) => `${path}:${first}-${Number(first) + Number(count) - 1}`)
  })
}
