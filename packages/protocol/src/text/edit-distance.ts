import damerauLevenshtein from 'damerau-levenshtein'

/** Letters of a word that count. The library's memory grows with the square of the longer word's length. */
const LETTERS_MAX = 256

/** How many letters must be added, removed, changed or swapped with a neighbour to turn one word into the other. */
export function editDistance(from: string, to: string): number {
  return damerauLevenshtein(from.slice(0, LETTERS_MAX), to.slice(0, LETTERS_MAX)).steps
}
