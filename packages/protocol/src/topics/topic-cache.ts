/** A name counts as one more topic for each this many characters. */
const CHARACTERS_PER_PLACE = 128

/** Memory for a place: its characters, its entry in the map and a small result. */
const PLACE_BYTES = 400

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
    const places = placesOf(topic)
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

/** A {@link TopicCache} for each of many clients, with a limit for all. All are forgotten when that is reached. */
export class TopicCaches<Value> {
  readonly #topicsMax: number
  readonly #placesMax: number
  /** Weak, because a result may refer to its client, which must not stay in memory after its connection. */
  #caches = new WeakMap<object, TopicCache<Value>>()
  /** Upper bound: it includes what single caches have forgotten. */
  #places = 0

  /**
   * @param topicsMax  number of short topics that fit for one client
   * @param bytesMax   memory for all clients
   */
  constructor(topicsMax: number, bytesMax: number) {
    this.#topicsMax = topicsMax
    this.#placesMax = bytesMax / PLACE_BYTES
  }

  get(client: object, topic: string): Value | undefined {
    return this.#caches.get(client)?.get(topic)
  }

  /** Adds a topic that {@link get} has not found. */
  add(client: object, topic: string, value: Value): void {
    if (this.#places + placesOf(topic) > this.#placesMax) {
      this.#caches = new WeakMap()
      this.#places = 0
    }
    let cache = this.#caches.get(client)
    if (cache === undefined) this.#caches.set(client, (cache = new TopicCache(this.#topicsMax)))
    cache.add(topic, value)
    this.#places += placesOf(topic)
  }

  clear(client: object): void {
    this.#caches.delete(client)
  }
}

function placesOf(topic: string): number {
  return Math.ceil(topic.length / CHARACTERS_PER_PLACE)
}
