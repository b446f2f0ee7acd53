import { firstFrom } from '../../collections/flat-ranges.js'

/** Finds the jobs of one group by their `unique` names. A name with one job takes one entry. */
export class JobNames {
  /** The newest open job with each name, or else the newest. */
  readonly byName: Map<string, number> = new Map()
  /** The open jobs of each name that has several jobs. */
  readonly namesakes: Map<string, Set<number>> = new Map()
  /** The newest ended job of each such name. */
  readonly outlasted: Map<string, number> = new Map()
  /** All ended jobs of each such name, ascending. */
  readonly #ended = new Map<string, number[]>();

  /** The row ids of the jobs with a name: the open ones, and then the others. The newest come first. */
  *rowIdsOf(name: string): Generator<number> {
    const ended = this.#ended.get(name) ?? []
    if (this.namesakes.has(name)) yield* [...this.namesakes.get(name)!].sort((a, b) => b - a)
    else if (this.byName.has(name)) yield this.byName.get(name)!
    for (let at = ended.length - 1; at >= 0; at--) yield ended[at]!
  }

  add(name: string, rowId: number, hasEnded: (rowId: number) => boolean): void {
    const other = this.byName.get(name)
    if (other === undefined) return void this.byName.set(name, rowId)
    const [open, ended] = [this.namesakes.get(name) ?? new Set<number>(), this.#ended.get(name) ?? []]
    for (const each of this.namesakes.has(name) ? [rowId] : [other, rowId])
      if (hasEnded(each)) ended.splice(firstFrom(ended, each), 0, each)
      else open.add(each)
    this.#set(name, open, ended)
  }

  delete(name: string, rowId: number): void {
    const [open, ended] = [this.namesakes.get(name), this.#ended.get(name)!]
    if (open === undefined) return void this.byName.delete(name)
    if (!open.delete(rowId)) ended.splice(firstFrom(ended, rowId), 1)
    this.#set(name, open, ended)
  }

  #set(name: string, open: Set<number>, ended: number[]): void {
    this.byName.set(name, open.size > 0 ? [...open].reduce((a, b) => Math.max(a, b)) : ended.at(-1)!)
    for (const map of [this.namesakes, this.outlasted, this.#ended]) map.delete(name)
    if (open.size + ended.length === 1) return
    this.namesakes.set(name, open)
    this.#ended.set(name, ended)
    if (ended.length > 0) this.outlasted.set(name, ended.at(-1)!)
  }
}
