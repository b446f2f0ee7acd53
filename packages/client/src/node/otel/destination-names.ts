/** The most names that one hook makes. Backends index span names, and keep a time series for each name. */
const NAMES_MAX = 1_000

/** No word has more letters. Ids in base 32 or 36 have, and a few of them have no digits. */
const WORD_LETTERS_MAX = 20

/** A level of this length is random text if more than a quarter of its letters, but not all, are capitals. */
const RANDOM_LENGTH_MIN = 16

/** Gives topics and filters names without ids, for spans and metrics. */
export class DestinationNames {
  readonly #template: ((topic: string) => string) | undefined
  readonly #known = new Set<string>()

  /** @param template  the program's own rule for topics */
  constructor(template: ((topic: string) => string) | undefined) {
    this.#template = template
  }

  ofTopic(topic: string): string {
    return this.#template?.(topic) ?? this.#withoutIds(topic)
  }

  ofFilters(filters: readonly string[]): string {
    return filters.map((filter) => this.#withoutIds(filter)).join(' ')
  }

  /** The program chooses the name of a queue, so digits in it are no id. */
  ofQueue(name: string): string {
    return this.#admitted(name, 2 * NAMES_MAX) ?? '#'
  }

  /** Some ids look like words, such as the names of users. They show only by their number. */
  #withoutIds(topic: string): string {
    const levels = topic.split('/').map((level) => (isId(level) ? '+' : level))
    return this.#admitted(levels.join('/'), NAMES_MAX) ?? this.#admitted(`${levels[0]}/#`, 2 * NAMES_MAX) ?? '#'
  }

  #admitted(name: string, namesMax: number): string | undefined {
    if (this.#known.size < namesMax) this.#known.add(name)
    return this.#known.has(name) ? name : undefined
  }
}

/** Whether a level is anything but words, such as `order.created`, `sendMail`, `s3` or `v12`. */
function isId(level: string): boolean {
  if (level.includes('@')) return true
  const digits = level.replace(/\bv\d{1,2}\b/g, 'v').replace(/\D/g, '').length
  if (digits > 1 || /\b\d\b/.test(level.replaceAll('_', ' '))) return true
  if (level.split(/[^a-z\d]/i).some((word) => isOneCase(word) && word.length > WORD_LETTERS_MAX)) return true
  const capitals = level.replace(/[^A-Z]/g, '').length
  return level.length >= RANDOM_LENGTH_MIN && !isOneCase(level) && capitals > level.length / 4
}

function isOneCase(text: string): boolean {
  return text === text.toLowerCase() || text === text.toUpperCase()
}
