import { editDistance } from '@gomq/protocol'

/** The word that was probably meant: the closest one in which at most one letter in four is mistyped. */
export function closestTo(typed: string, words: readonly string[]): string | undefined {
  const close = words.filter((word) => word !== typed && isMistyped(typed.toLowerCase(), word.toLowerCase()))
  return close.sort((one, other) => editDistance(typed, one) - editDistance(typed, other))[0]
}

/** Whether at most one letter in four is wrong, missing, extra, or swapped with the next. */
export function isMistyped(typed: string, meant: string): boolean {
  return editDistance(typed, meant) <= Math.max(1, Math.floor(meant.length / 4))
}
