/** A chunk of a job's output for people: text as it is, and any other value as a line of JSON. */
export function chunkText(value: unknown): string {
  return typeof value === 'string' ? value : `${JSON.stringify(value)}\n`
}
