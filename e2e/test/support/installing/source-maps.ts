import { readFileSync } from 'node:fs'
import { join, posix } from 'node:path'

/** The source maps that the packed files of a package name, and that are not packed. */
export function missingSourceMaps(folder: string, packed: readonly string[]): string[] {
  return packed.flatMap((path) =>
    (readFileSync(join(folder, path), 'utf8').match(/(?<=^\/\/# sourceMappingURL=).*/gm) ?? [])
      .map((name) => posix.join(path, '..', name))
      .filter((map) => !packed.includes(map)),
  )
}
