/** A name counts as one more topic for each this many characters. */
const CHARACTERS_PER_PLACE = 128

/** Remembers a result for each topic, and forgets all of them when it is full. Fewer topics fit if they are long. */
export class TopicCache<Value> {
  readonly #placesMax: number
  readonly #values = new Map<string, Value>()
  #places = 0

  /** @param topicsMax  number of short topics that fit */
  constructor(topicsMax: number) {
    this.#placesMax = topicsMax
  }

  get(topic: string): Value | undefined {
    return this.#values.get(topic)
  }

  /** Adds a topic that {@link get} has not found. */
  add(topic: string, value: Value): void {
    const places = Math.ceil(topic.length / CHARACTERS_PER_PLACE)
    if (this.#places + places > this.#placesMax) this.clear()
    this.#places += places
    this.#values.set(topic, value)
  }

  clear(): void {
    // `Map.clear` allocates a new table, even for an empty map.
    if (this.#values.size > 0) this.#values.clear()
    this.#places = 0
  }
}
