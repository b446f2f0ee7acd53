/** A ring buffer of the newest samples. */
export class SampleRing<Name extends string> {
  readonly #names: readonly Name[]
  readonly #times: Float64Array
  /** The values of each series, in the order of the names; NaN: not known. */
  readonly #values: readonly Float64Array[]
  /** Number of samples ever added. */
  #added = 0

  constructor(names: readonly Name[], countMax: number) {
    this.#names = names
    this.#times = new Float64Array(countMax)
    this.#values = this.#names.map(() => new Float64Array(countMax))
  }

  add(timeMs: number, sample: { readonly [N in Name]?: number | undefined }): void {
    const at = this.#added++ % this.#times.length
    this.#times[at] = timeMs
    for (const [i, name] of this.#names.entries()) this.#values[i]![at] = sample[name] ?? Number.NaN
  }

  after(timeMs: number): { times: number[]; series: Record<Name, (number | null)[]> } {
    const countMax = this.#times.length
    const indexes: number[] = []
    for (let i = Math.max(0, this.#added - countMax); i < this.#added; i++)
      if (this.#times[i % countMax]! > timeMs) indexes.push(i % countMax)
    const series = {} as Record<Name, (number | null)[]>
    for (const [i, name] of this.#names.entries())
      series[name] = indexes.map((at) => {
        const value = this.#values[i]![at]!
        return Number.isNaN(value) ? null : value
      })
    return { times: indexes.map((at) => this.#times[at]!), series }
  }
}

/** Rounds to tenths, and numbers above 100 to integers. */
export function rounded(value: number): number {
  return value > 100 ? Math.round(value) : Math.round(10 * value) / 10
}
