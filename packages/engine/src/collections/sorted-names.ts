/** Largest number of names in a block. A change moves at most so many. */
const BLOCK_NAMES_MAX = 512

/** A set of names, sorted by UTF-16 code units. A change or a search takes about logarithmic time. */
export class SortedNames {
  /** In order, and none is empty. */
  readonly #blocks: string[][] = []
  #count = 0

  get count(): number {
    return this.#count
  }

  /** Does nothing if the name is there. */
  add(name: string): void {
    if (this.#count === 0) this.#blocks.push([])
    const { block, blockAt, at } = this.#placeOf(name)
    if (block[at] === name) return
    block.splice(at, 0, name)
    this.#count++
    if (block.length > BLOCK_NAMES_MAX) this.#blocks.splice(blockAt + 1, 0, block.splice(BLOCK_NAMES_MAX / 2))
  }

  /** Does nothing if the name is not there. */
  delete(name: string): void {
    if (this.#count === 0) return
    const { block, blockAt, at } = this.#placeOf(name)
    if (block[at] !== name) return
    block.splice(at, 1)
    this.#count--
    if (block.length === 0) this.#blocks.splice(blockAt, 1)
  }

  /** The names from `first` on, in order. Each step reads the set as it is then, so it may change in between. */
  *from(first: string): Generator<string> {
    for (let name = this.#firstFrom(first); name !== undefined; name = this.#firstFrom(nextAfter(name))) yield name
  }

  #firstFrom(name: string): string | undefined {
    if (this.#count === 0) return undefined
    const { block, at } = this.#placeOf(name)
    return block[at]
  }

  /** Where a name is, or belongs. */
  #placeOf(name: string): { readonly block: string[]; readonly blockAt: number; readonly at: number } {
    const blockAt = countWhile(this.#blocks.length - 1, (i) => this.#blocks[i]!.at(-1)! < name)
    const block = this.#blocks[blockAt]!
    return { block, blockAt, at: countWhile(block.length, (i) => block[i]! < name) }
  }
}

/** The smallest text that sorts after `name`. */
export function nextAfter(name: string): string {
  return `${name}\0`
}

/** A binary search for the first index below `end` at which `isBefore` is false; `end` if there is none. */
function countWhile(end: number, isBefore: (index: number) => boolean): number {
  let [low, high] = [0, end]
  while (low < high) {
    const middle = (low + high) >> 1
    if (isBefore(middle)) low = middle + 1
    else high = middle
  }
  return low
}
