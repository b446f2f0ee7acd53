/** The half-open ranges of a flat array: from, to, from, to, ... */
export function pairsOf(ranges: readonly number[]): Iterable<[from: number, to: number]> {
  // Mostly there is at most one range, and a generator costs more than an array.
  return ranges.length > 2 ? eachPairOf(ranges) : ranges.length > 0 ? [[ranges[0]!, ranges[1]!]] : []
}

function* eachPairOf(ranges: readonly number[]): Generator<[from: number, to: number]> {
  for (let i = 0; i < ranges.length; i += 2) yield [ranges[i]!, ranges[i + 1]!]
}

/** Every offset in a flat array of half-open ranges. */
export function* offsetsOf(ranges: readonly number[]): Generator<number> {
  for (let i = 0; i < ranges.length; i += 2)
    for (let offset = ranges[i]!; offset < ranges[i + 1]!; offset++) yield offset
}

/** Distinct offsets as ascending half-open ranges. Sorts the array. */
export function rangesOf(offsets: number[]): number[] {
  const ranges: number[] = []
  for (const offset of offsets.length > 1 ? offsets.sort((a, b) => a - b) : offsets) appendTo(ranges, offset)
  return ranges
}

/** Adds an offset at the end of a flat array of half-open ranges. */
export function appendTo(ranges: number[], offset: number): void {
  if (ranges.length > 0 && ranges[ranges.length - 1] === offset) ranges[ranges.length - 1] = offset + 1
  else ranges.push(offset, offset + 1)
}

/** The number of offsets in a flat array of half-open ranges. */
export function countOf(ranges: readonly number[]): number {
  let count = 0
  for (let i = 0; i < ranges.length; i += 2) count += ranges[i + 1]! - ranges[i]!
  return count
}

/** Record positions as offsets. `map` would give V8 two kinds of arrays, and every user of ranges is compiled anew. */
export function shifted(ranges: readonly number[], by: number): number[] {
  const moved: number[] = []
  for (let i = 0; i < ranges.length; i++) moved.push(ranges[i]! + by)
  return moved
}

/** Whether an offset is in a flat array of half-open ranges. */
export function isWithin(ranges: readonly number[], offset: number): boolean {
  for (let i = 0; i < ranges.length; i += 2) if (offset >= ranges[i]! && offset < ranges[i + 1]!) return true
  return false
}

/** The index of the first of these ascending keys that is not below `key`. */
export function firstFrom(keys: readonly number[], key: number): number {
  let low = 0
  let high = keys.length
  while (low < high) {
    const middle = (low + high) >> 1
    if (keys[middle]! < key) low = middle + 1
    else high = middle
  }
  return low
}

/** Like `Array.filter`, for the offsets in ascending half-open ranges. */
export function filterRanges(ranges: readonly number[], isKept: (offset: number) => boolean): number[] {
  const kept: number[] = []
  for (let i = 0; i < ranges.length; i += 2)
    for (let offset = ranges[i]!; offset < ranges[i + 1]!; offset++) if (isKept(offset)) appendTo(kept, offset)
  return kept
}

/** The parts of `ranges` that are not in `without`. All three are ascending half-open ranges. */
export function differenceOf(ranges: readonly number[], without: readonly number[]): number[] {
  const rest: number[] = []
  for (let i = 0, k = 0; i < ranges.length; i += 2) {
    let from = ranges[i]!
    const to = ranges[i + 1]!
    for (; k < without.length && without[k]! < to; k += 2) {
      if (without[k]! > from) rest.push(from, without[k]!)
      from = Math.max(from, without[k + 1]!)
      if (from > to) break
    }
    if (from < to) rest.push(from, to)
  }
  return rest
}

/** Adds [from, to) to ascending half-open ranges, or removes it from them. */
export function setRange(ranges: number[], from: number, to: number, isIn: boolean): void {
  const [first, end] = [firstFrom(ranges, from), firstFrom(ranges, to + 1)]
  // An even index is outside of all ranges.
  const isBound = (index: number) => (index % 2 === 0) === isIn
  ranges.splice(first, end - first, ...(isBound(first) ? [from] : []), ...(isBound(end) ? [to] : []))
}
