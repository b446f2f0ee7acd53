import { type Field, wholeNumber } from '../field.js'

/** The field with which a worker says how much output its job must have. */
export const writtenOutput: Field<number> = wholeNumber(
  0,
  2 ** 32,
  'The `sequence` from the last answer of `POST /v1/jobs/output` or `POST /v1/jobs/steps`. If the broker has lost such writes, it refuses to save, suspend or finish the job.',
)
