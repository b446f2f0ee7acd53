import { durationText, parseDuration, parseSize, sizeText } from '@gomq/api'
import { countText } from './words.js'

/** What a field holds: a number, null if it is empty, or `invalid`. The broker refuses `invalid` too. */
export type Typed = number | null | 'invalid'

/** A kind of amount that people type. */
export interface Unit {
  readonly parse: (text: string) => number | undefined
  /** A text that `parse` reads as the same number. */
  readonly textOf: (value: number) => string
  readonly example: string
}

/** A whole number. */
export const COUNT: Unit = {
  parse: (text) => (/^\d+$/.test(text) ? Number(text) : undefined),
  textOf: countText,
  example: '10,000',
}

/** Milliseconds. A number needs its unit. */
export const DURATION: Unit = {
  parse: (text) => (text === '0' ? 0 : parseDuration(text)),
  textOf: durationText,
  example: '7 days or 90s',
}

/** Bytes. */
export const SIZE: Unit = { parse: parseSize, textOf: sizeText, example: '500 MiB or 2 GiB' }

/** Reads an amount of at least `min`. Digits may be in groups of three: `10,000`, `10 000`. `1,5` is invalid. */
export function typedOf(text: string, { parse }: Unit, min: number): Typed {
  const trimmed = text.trim()
  if (trimmed === '') return null
  const value = parse(trimmed.replace(/^[1-9]\d{0,2}([,_\s]\d{3})+(?!\d)/, (digits) => digits.replace(/\D/g, '')))
  return value !== undefined && Number.isSafeInteger(value) && value >= min ? value : 'invalid'
}
