const LINE_END = /\r\n?|\n/g

/** A text as a `textarea` holds it: each line ends with LF. */
export function withLineFeeds(text: string): string {
  return text.replace(LINE_END, '\n')
}

/** Gives the content of a `textarea` the line ends that it had before one edit. New lines end like their neighbour. */
export function withLineEndsOf(before: string, edited: string): string {
  const ends: readonly string[] = before.match(LINE_END) ?? []
  const [oldLines, lines] = [before.split(LINE_END), edited.split('\n')]
  const editedAt = lines.findIndex((line, at) => line !== oldLines[at] || at === lines.length - 1)
  const added = lines.length - oldLines.length
  const endOf = (at: number) => ends[at < editedAt ? at : Math.max(editedAt, at - added)] ?? ends.at(-1) ?? '\n'
  return lines.map((line, at) => (at === lines.length - 1 ? line : line + endOf(at))).join('')
}
