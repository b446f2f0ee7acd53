/** Largest number of characters of a value that an error message has. */
const SHOWN_MAX = 80

/** Any value that a user has given, as a short text for an error message. Never throws. */
export function shown(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(shortened(value))
  if (ArrayBuffer.isView(value)) return `${value.byteLength} bytes`
  try {
    return shortened(String(value))
  } catch {
    return 'an object'
  }
}

function shortened(text: string): string {
  return text.length > SHOWN_MAX ? `${text.slice(0, SHOWN_MAX)}…` : text
}
