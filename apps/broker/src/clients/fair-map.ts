/** An owner with more entries is large. Only few can be, so the largest is found quickly. */
const SMALL_MAX = 100

/** A bounded map. When full, it forgets the stalest entry of its largest owner, or of all if no owner is large. */
export class FairMap<Value> {
  readonly #values = new Map<string, Value>()
  readonly #keysByOwner = new Map<string, Set<string>>()
  readonly #large = new Set<Set<string>>()
  readonly #sizeMax: number
  readonly #ownerOf: (value: Value) => string

  constructor(sizeMax: number, ownerOf: (value: Value) => string) {
    this.#sizeMax = sizeMax
    this.#ownerOf = ownerOf
  }

  get(key: string): Value | undefined {
    return this.#values.get(key)
  }

  values(): Iterable<Value> {
    return this.#values.values()
  }

  set(key: string, value: Value): void {
    this.#delete(key)
    this.#values.set(key, value)
    const owner = this.#ownerOf(value)
    const keys = this.#keysByOwner.get(owner) ?? new Set()
    this.#keysByOwner.set(owner, keys.add(key))
    if (keys.size > SMALL_MAX) this.#large.add(keys)
    if (this.#values.size <= this.#sizeMax) return
    let largest: Set<string> | undefined
    for (const each of this.#large) if (each.size > (largest?.size ?? 0)) largest = each
    this.#delete((largest ?? this.#values).keys().next().value!)
  }

  #delete(key: string): void {
    const value = this.#values.get(key)
    if (value === undefined) return
    this.#values.delete(key)
    const owner = this.#ownerOf(value)
    const keys = this.#keysByOwner.get(owner)!
    keys.delete(key)
    if (keys.size <= SMALL_MAX) this.#large.delete(keys)
    if (keys.size === 0) this.#keysByOwner.delete(owner)
  }
}
