import type { Offset } from '@gomq/protocol'
import type { SegmentIndex } from '../format/segment-index.js'
import { TopicSketch } from '../format/topic-sketch.js'
import { SKETCHES_SHARE } from '../limits.js'
import type { Segment } from './segment.js'

/**
 * Loads the indexes of sealed segments when they are needed, and unloads the least recently used ones if they exceed a
 * memory limit. The active segment's index always stays loaded and is not counted. A segment's {@link TopicSketch}
 * stays when its index is unloaded.
 */
export class IndexCache {
  readonly #bytesMax: number
  readonly #load: (segment: Segment) => Promise<SegmentIndex>
  /** Sealed segments whose index is loaded, the least recently used first. */
  readonly #loaded = new Set<Segment>()
  readonly #loading = new Map<Segment, Promise<SegmentIndex>>()
  /** Loads that {@link peek} has started. */
  readonly #peeking = new Map<Segment, Promise<SegmentIndex>>()
  readonly #sketches = new Map<Segment, TopicSketch>()
  #sketchBytes = 0

  /**
   * @param bytesMax  maximum memory for indexes; the most recently used index always stays
   * @param load      reads the index of a sealed segment, or rebuilds it
   */
  constructor(bytesMax: number, load: (segment: Segment) => Promise<SegmentIndex>) {
    this.#bytesMax = bytesMax
    this.#load = load
  }

  /** Memory used by the loaded indexes and the sketches of sealed segments, in bytes. */
  get bytes(): number {
    let bytes = this.#sketchBytes
    for (const segment of this.#loaded) bytes += segment.index!.memoryBytes
    return bytes
  }

  /** Returns the segment's index, and loads it if necessary. Simultaneous calls share one load. */
  async get(segment: Segment): Promise<SegmentIndex> {
    const { index } = segment
    if (index !== undefined) {
      if (this.#loaded.delete(segment)) this.#loaded.add(segment)
      return index
    }
    let loading = this.#loading.get(segment)
    if (loading === undefined) {
      loading = (this.#peeking.get(segment) ?? this.#load(segment))
        .then((loaded) => {
          segment.load(loaded)
          this.add(segment)
          return loaded
        })
        .finally(() => this.#loading.delete(segment))
      this.#loading.set(segment, loading)
    }
    return loading
  }

  /** Like {@link get}, but leaves the cache as it is: a walk over the whole log must not unload what readers use. */
  async peek(segment: Segment): Promise<SegmentIndex> {
    const known = segment.index ?? this.#loading.get(segment) ?? this.#peeking.get(segment)
    if (known !== undefined) return known
    const loading = this.#load(segment).finally(() => this.#peeking.delete(segment))
    this.#peeking.set(segment, loading)
    return loading
  }

  /**
   * The first offset from `from` on at which a sealed segment may have a batch that matches one of the filters. Loads
   * nothing, and continues a {@link sketch} that was started. @internal
   */
  skip(segment: Segment, filters: readonly string[], from: Offset): Offset {
    const sketch = this.#sketches.get(segment)
    if (sketch === undefined || filters.some((filter) => /^[+#]/.test(filter))) return from
    this.sketch(segment)
    return sketch.skip(filters, from)
  }

  /** Sketches the next part of a sealed segment, if its index is loaded and there is space. @internal */
  sketch(segment: Segment): void {
    if (segment.index === undefined || this.#sketchBytes >= SKETCHES_SHARE * this.#bytesMax) return
    const sketch = this.#sketches.get(segment) ?? new TopicSketch()
    const bytesBefore = sketch.memoryBytes
    sketch.extend(segment.index)
    this.#sketches.set(segment, sketch)
    this.#sketchBytes += sketch.memoryBytes - bytesBefore
  }

  /** Adds a sealed segment whose index is loaded. Write the index file first, because the index may be unloaded. */
  add(segment: Segment): void {
    this.#loaded.delete(segment)
    this.#loaded.add(segment)
    let { bytes } = this
    for (const oldest of this.#loaded) {
      if (bytes <= this.#bytesMax || oldest === segment) return
      bytes -= oldest.index!.memoryBytes
      oldest.unload()
      this.#loaded.delete(oldest)
    }
  }

  /** Removes a segment from the cache, because it was removed from the log or is active again. */
  forget(segment: Segment): void {
    this.#sketchBytes -= this.#sketches.get(segment)?.memoryBytes ?? 0
    this.#sketches.delete(segment)
    this.#loaded.delete(segment)
  }
}
