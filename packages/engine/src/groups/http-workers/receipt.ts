/**
 * What a receipt names. Its text is `offset.delivery.check.group`. The check digits tell a receipt from one that is
 * damaged, made up, or of an earlier group. They are no secret: a receipt grants no permission.
 */
export interface Receipt {
  readonly group: string
  readonly offset: number
  readonly delivery: number
}

const RECEIPT = /^(\d{1,16})\.(\d{1,16})\.\d+-\d+\.(.+)$/

const WORD = 2 ** 32

/** @param salt  that of the group */
export function receiptText({ group, offset, delivery }: Receipt, salt: number): string {
  const words = [salt, offset, delivery]
  return `${offset}.${delivery}.${checkOf(words, 1)}-${checkOf(words, 2)}.${encodeURIComponent(group)}`
}

/** What the text claims; undefined if it has not the form of a receipt. Compare it with {@link receiptText}. */
export function parseReceipt(text: string): Receipt | undefined {
  const [, offset, delivery, group] = RECEIPT.exec(text) ?? []
  if (group === undefined) return undefined
  try {
    return {
      group: group.includes('%') ? decodeURIComponent(group) : group,
      offset: Number(offset),
      delivery: Number(delivery),
    }
  } catch {
    return undefined
  }
}

/** 30 bits that depend on every bit of the numbers. V8 prints such small integers much faster than larger ones. */
function checkOf(numbers: readonly number[], seed: number): number {
  let hash = seed
  for (const number of numbers) hash = mixed(mixed(hash ^ number) ^ (number / WORD))
  return hash >>> 2
}

function mixed(word: number): number {
  const once = Math.imul(word ^ (word >>> 16), 0x85eb_ca6b)
  const twice = Math.imul(once ^ (once >>> 13), 0xc2b2_ae35)
  return twice ^ (twice >>> 16)
}
