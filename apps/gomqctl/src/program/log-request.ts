/** A command on the files of a log. */
export type LogRequest =
  | { readonly action: 'verify'; readonly directory: string; readonly live: boolean }
  | ({ readonly action: 'dump'; readonly directory: string; readonly topics: readonly string[] } & DumpFlags)
  | ({ readonly action: 'export'; readonly directory: string; readonly topics: readonly string[] } & ExportFlags)
  | { readonly action: 'repair'; readonly directory: string; readonly apply: boolean }
  | {
      readonly action: 'backup'
      readonly directory: string
      readonly target: string
      readonly verify: boolean
      /** If set, the target holds a series of backups, and this many are kept. Otherwise it holds only this backup. */
      readonly keep?: number
    }
  | { readonly action: 'backups'; readonly directory: string; readonly keep?: number }
  | { readonly action: 'restore'; readonly backup: string; readonly directory: string }

/** A position in a log: an offset, or the first message stored at or after a time. */
export interface LogPlace {
  readonly offset?: number
  /** ms since 1970. */
  readonly timeMs?: number
}

/** Options of `log export`. */
export interface ExportFlags {
  /** First message to export. */
  readonly from?: LogPlace
  /** Message to stop before. */
  readonly to?: LogPlace
  /** Read while a broker uses the directory. */
  readonly live?: boolean
}

/** Options of `log dump`. */
export interface DumpFlags {
  /** First offset to print. */
  readonly from?: number
  /** Offset to stop before. */
  readonly to?: number
  readonly control?: boolean
  readonly batches?: boolean
  readonly values?: 'text' | 'base64' | 'none'
  /** Read while a broker uses the directory. */
  readonly live?: boolean
}

/** How results are written. */
export interface LogOptions {
  readonly json: boolean
  readonly quiet: boolean
}
