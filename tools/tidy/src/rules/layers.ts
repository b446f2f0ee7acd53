import { ENGINE, LAYERS } from '../layout.js'
import { resolveImport } from '../source-file.js'
import type { Rule } from '../violation.js'

/** Every file of the engine is in one of the `LAYERS`, and imports none that is listed before its own. */
export const layers: Rule = (tree) =>
  [...tree.values()].flatMap((file) => {
    const { path } = file
    if (!path.startsWith(ENGINE)) return []
    const own = layerOf(path)
    if (own === -1) return [{ path, line: 0, message: 'is in no layer; add its folder to LAYERS in layout.ts' }]
    return file.imports.flatMap(({ specifier, line }) => {
      const other = layerOf(resolveImport(file, specifier, tree)?.path ?? '')
      if (other === -1 || other >= own) return []
      return [{ path, line, message: `'${specifier}': ${LAYERS[other]} builds on ${LAYERS[own]}, not the reverse` }]
    })
  })

/** The index in `LAYERS`, or -1. */
function layerOf(path: string): number {
  return LAYERS.findIndex((layer) => path.startsWith(ENGINE + layer))
}
