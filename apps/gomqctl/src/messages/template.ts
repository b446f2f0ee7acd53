import { randomBytes, randomUUID } from 'node:crypto'
import { usageError } from '../output/exit.js'

/** Largest N of `{{random:N}}`. Keeps a typo from filling the memory. */
const RANDOM_MAX = 1_000_000
const PLACEHOLDER = /\{\{(.*?)(\}\}|$)/gs
const RANDOM = /^random:([1-9]\d{0,6})$/

/** Sources of the values that are filled in; tests replace them. */
export interface TemplateSources {
  /** Milliseconds since 1970. */
  nowMs(): number
  uuid(): string
  /** Random text of this length, of letters, digits, `-` and `_`. */
  random(length: number): string
}

const SOURCES: TemplateSources = {
  nowMs: () => Date.now(),
  uuid: () => randomUUID(),
  random: (length) =>
    randomBytes(Math.ceil((length * 3) / 4))
      .toString('base64url')
      .slice(0, length),
}

/**
 * Fills in the placeholders of a template: `{{n}}` is the number of the message, `{{time}}` the time, `{{uuid}}` a
 * random UUID and `{{random:N}}` N random characters. All other bytes stay the same.
 *
 * @param n  number of the message, from 1
 * @throws GomqError INVALID_ARGUMENT  there is no such placeholder
 */
export function renderTemplate(
  template: string | Uint8Array,
  n: number,
  sources: TemplateSources = SOURCES,
): string | Uint8Array {
  if (typeof template === 'string') return rendered(template, n, sources, (text) => text)
  // latin1 maps each byte to one character and back, and the filled-in values are ASCII.
  const text = Buffer.from(template.buffer, template.byteOffset, template.byteLength).toString('latin1')
  const message = rendered(text, n, sources, (part) => Buffer.from(part, 'latin1').toString())
  return Buffer.from(message, 'latin1')
}

/** Checks that all placeholders of a template exist. @throws GomqError INVALID_ARGUMENT */
export function checkTemplate(template: string): void {
  renderTemplate(template, 1, { nowMs: () => 0, uuid: () => '', random: () => '' })
}

/** @param shown  how a part of the template is written in an error message */
function rendered(template: string, n: number, sources: TemplateSources, shown: (part: string) => string): string {
  return template.replace(PLACEHOLDER, (whole: string, name: string) => {
    if (whole.endsWith('}}')) {
      if (name === 'n') return String(n)
      if (name === 'time') return new Date(sources.nowMs()).toISOString()
      if (name === 'uuid') return sources.uuid()
      const length = Number(RANDOM.exec(name)?.[1])
      if (length <= RANDOM_MAX) return sources.random(length)
    }
    const quoted = JSON.stringify(shown(whole.length > 40 ? `${whole.slice(0, 40)}…` : whole))
    throw usageError(
      `${quoted} is no placeholder; there are {{n}}, {{time}}, {{uuid}} and {{random:N}}, N from 1 to ${RANDOM_MAX}`,
    )
  })
}
