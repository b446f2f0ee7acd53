import { cleanOutput } from './rules/clean-output.js'
import { commentWidth } from './rules/comment-width.js'
import { cycles } from './rules/cycles.js'
import { dependencies } from './rules/dependencies.js'
import { directions } from './rules/directions.js'
import { documented } from './rules/documented.js'
import { entryPoints } from './rules/entry-points.js'
import { honesty } from './rules/honesty.js'
import { layers } from './rules/layers.js'
import { mirror } from './rules/mirror.js'
import { names } from './rules/names.js'
import { owners } from './rules/owners.js'
import { rings } from './rules/rings.js'
import { routes } from './rules/routes.js'
import { vocabulary } from './rules/vocabulary.js'
import type { Rule, Violation } from './violation.js'

/** All rules by name. */
export const RULES: { readonly [name: string]: Rule } = {
  rings,
  directions,
  layers,
  owners,
  cycles,
  entryPoints,
  dependencies,
  names,
  vocabulary,
  honesty,
  documented,
  mirror,
  commentWidth,
  routes,
  cleanOutput,
}

/** A violation as one line, which editors understand as a position. */
export function format({ path, line, message }: Violation): string {
  return line === 0 ? `${path}: ${message}` : `${path}:${line}: ${message}`
}
