import { literal, optional, type Shape } from '../shape.js'

/** Shape of the mark in the answer to a dry run. */
export const DRY_RUN: Shape<true | undefined> = optional(
  literal([true], 'Present for a dry run, which changes nothing.'),
)
