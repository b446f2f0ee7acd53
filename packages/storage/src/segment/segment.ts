import { GomqError, type Offset } from '@gomq/protocol'
import type { FileSystem } from '../file-system.js'
import type { SegmentIndex, SegmentSummary } from '../format/segment-index.js'

/** What the name of a segment's file says. */
export interface SegmentName {
  readonly baseOffset: Offset
  /** 0 if the segment was never cleaned. */
  readonly generation: number
}

/**
 * Name of a segment's file: its base offset with 20 digits, so that names sort like offsets, and the generation if it
 * was cleaned.
 * @param generation  0 if the segment was never cleaned; each cleaning adds one
 */
export function segmentName(baseOffset: Offset, generation: number = 0): string {
  return `${stem(baseOffset, generation)}.log`
}

/** Name of a segment's index file. */
export function indexName(baseOffset: Offset, generation: number = 0): string {
  return `${stem(baseOffset, generation)}.index`
}

function stem(baseOffset: Offset, generation: number): string {
  const base = String(baseOffset).padStart(20, '0')
  return generation === 0 ? base : `${base}.${generation}`
}

/** Parses the name of a segment file. Returns undefined for other files. */
export function segmentFromName(name: string): SegmentName | undefined {
  const match = /^(\d{20})(?:\.([1-9]\d{0,8}))?\.log$/.exec(name)
  return match === null ? undefined : { baseOffset: Number(match[1]) as Offset, generation: Number(match[2] ?? 0) }
}

/**
 * Parses the name of a segment that was never cleaned. Returns undefined for other files, including cleaned segments.
 */
export function baseOffsetFromName(name: string): Offset | undefined {
  const found = segmentFromName(name)
  return found?.generation === 0 ? found.baseOffset : undefined
}

/** Data about a sealed segment for the cleaner. Plain values, so that they can be sent to a worker. */
export interface SegmentView extends SegmentName, SegmentSummary {
  readonly path: string
  /** How often damage in the file was repaired by this process; left out if never. */
  readonly mendings?: number
}

/**
 * One file of the log, with whole batches. In memory there is either its index or, if the index is not loaded, a
 * summary.
 */
export class Segment {
  readonly baseOffset: Offset
  readonly path: string
  /**
   * 0 if the segment was never cleaned. A cleaned segment has gaps between its offsets, and nothing is ever appended to
   * it.
   */
  readonly generation: number
  /** See {@link SegmentView.mendings}. */
  mendings = 0
  #index: SegmentIndex | undefined
  #summary: SegmentSummary | undefined

  /** @param known  the index; for a sealed segment the summary is enough */
  constructor(
    path: string,
    known: { readonly index: SegmentIndex } | { readonly summary: SegmentSummary },
    generation: number = 0,
  ) {
    this.path = path
    this.generation = generation
    if ('index' in known) this.#index = known.index
    else this.#summary = known.summary
    this.baseOffset = this.summary.baseOffset
  }

  /** The index. Undefined for a sealed segment whose index is not loaded; the active segment always has one. */
  get index(): SegmentIndex | undefined {
    return this.#index
  }

  get summary(): SegmentSummary {
    return this.#index?.summary ?? this.#summary!
  }

  get endOffset(): Offset {
    return this.#index?.endOffset ?? this.#summary!.endOffset
  }

  get view(): SegmentView {
    const { path, generation, mendings } = this
    return { path, generation, ...this.summary, ...(mendings > 0 && { mendings }) }
  }

  load(index: SegmentIndex): void {
    this.#index = index
    this.#summary = undefined
  }

  /** Frees the memory of the index; it is loaded again when it is needed. Only for sealed segments. */
  unload(): void {
    this.#summary = this.summary
    this.#index = undefined
  }
}

/** The folder that holds the file of a segment. */
export function folderOfSegment({ path }: { readonly path: string }): string {
  return path.slice(0, path.lastIndexOf('/'))
}

/** Removes the files of segments in `folder`, each index before its segment, and syncs the folder. */
export async function removeSegments(fs: FileSystem, folder: string, segments: readonly SegmentName[]): Promise<void> {
  for (const { baseOffset, generation } of segments) {
    await fs.remove(`${folder}/${indexName(baseOffset, generation)}`)
    await fs.remove(`${folder}/${segmentName(baseOffset, generation)}`)
  }
  await fs.syncDirectory(folder)
}

/** Returns the advice, for an error message, on how to deal with damage in a file of the log. */
export function remedyOf(path: string): string {
  const directory = path.replace(/\/log(\/[^/]*)?$/, '')
  return `list all damage with 'gomqctl log verify ${directory}', then restore a backup with 'gomqctl log restore', or discard only the damaged data with 'gomqctl log repair ${directory}'`
}

/** The error for a damaged batch that was once synced. It names file, byte and offset, and what to do. */
export function corruptAt(path: string, position: number, offset: Offset): GomqError {
  return new GomqError(
    'CORRUPT_LOG',
    `the log is damaged: ${path}, at byte ${position}, where offset ${offset} should begin, holds no intact batch, and other data of the log shows that it was once complete; ${remedyOf(path)}`,
  )
}
