import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

/** The files below a directory that contain the text. A program may be changing them meanwhile. */
export function filesWith(directory: string, text: string): string[] {
  return readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((name) => {
    try {
      return readFileSync(join(directory, name)).includes(text)
    } catch (error) {
      if (['EISDIR', 'ENOENT', 'ENXIO'].includes((error as NodeJS.ErrnoException).code ?? '')) return false
      throw error
    }
  })
}
