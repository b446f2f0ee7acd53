/** A file of the console, as the broker serves it. */
export interface ConsoleFile {
  readonly path: string
  readonly contentType: string
  readonly text: string
  /** Whether the browser asks for it only when a page needs it. */
  readonly isLoadedLater?: boolean
}

/** All files of the console. They load nothing from other servers. */
export const CONSOLE_FILES: readonly ConsoleFile[]
