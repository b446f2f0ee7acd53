import { isDeepStrictEqual } from 'node:util'
import { GomqError, pathText } from '@gomq/protocol'
import { asArriving } from '../../session/value-codec.js'
import { warnOfLoss } from '../options/option-rules.js'
import type { SchemaResult, StandardSchema } from '../typed/standard-schema.js'
import { InvalidValueError } from '../typed/typed-message.js'
import { fieldOf, isPartOf, mergePayload, typeOf } from './payload-merge.js'

const WAY_OUT = 'nothing was saved; keep the checkpoint in a field that the schema does not convert'

/** Tells a schema that rounds or limits a number from one that scales it. Both may leave 0 as it is. */
const PROBE = 7

/** A handler's call of `job.update` in a queue with a schema. Both values are as they come off the wire. */
export interface CheckpointRequest {
  readonly queue: string
  /** The job's payload: the input of the schema. */
  readonly stored: unknown
  /** The handler's value: a changed output of the schema. */
  readonly wanted: unknown
  /** Whether the handler has got a structured clone of the output. */
  readonly isInThread?: boolean
  /** Whether a change is refused where it would get a warning. */
  readonly isStrict?: boolean
}

/** The payload to store, and what the schema makes of it. */
export interface Checkpoint {
  readonly payload: unknown
  readonly value: unknown
}

type Path = readonly (string | number)[]

/** Yields values for the schema, and gets its results. So one code serves sync and async schemas. */
type Parsing<T> = Generator<unknown, T, SchemaResult<unknown>>

/**
 * Finds the payload from which the schema makes the handler's value. What the handler has not changed stays as it is
 * stored. Returns a promise only if the schema is async.
 *
 * @throws GomqError INVALID_ARGUMENT  the schema would refuse a change, or convert it again
 */
export function checkpointOf(schema: StandardSchema, request: CheckpointRequest): Checkpoint | Promise<Checkpoint> {
  // The schema of `jobKind()` accepts everything.
  if (schema['~standard'].vendor === 'gomq') return { payload: request.wanted, value: request.wanted }
  const steps = find(request)
  const run = (step: IteratorResult<unknown, Checkpoint>): Checkpoint | Promise<Checkpoint> => {
    if (step.done) return step.value
    // A copy, because a schema may change its input.
    const answer = schema['~standard'].validate(asArriving(step.value))
    return answer instanceof Promise ? answer.then((result) => run(steps.next(result))) : run(steps.next(answer))
  }
  return run(steps.next())
}

function* find(request: CheckpointRequest): Parsing<Checkpoint> {
  const onWire = (result: SchemaResult<unknown>) =>
    result.issues ? undefined : asArriving(request.isInThread ? structuredClone(result.value) : result.value)
  // The handler may have changed `job.value` in place, so it is made again.
  const seen = onWire(yield request.stored)
  const byItem = yield* attempt(request, seen, true, onWire)
  const found = byItem instanceof GomqError ? yield* attempt(request, seen, false, onWire) : byItem
  if (found instanceof GomqError) throw byItem
  return found
}

function* attempt(
  { queue, stored, wanted, isStrict }: CheckpointRequest,
  seen: unknown,
  byItem: boolean,
  onWire: (result: SchemaResult<unknown>) => unknown,
): Parsing<Checkpoint | GomqError> {
  const payload = mergePayload(stored, seen, wanted, byItem)
  const result = yield payload
  if (result.issues !== undefined) {
    const error = new InvalidValueError(queue, result.issues)
    error.message += `; ${WAY_OUT}, and that it accepts`
    return error
  }
  const next = onWire(result)
  const warnings: string[] = []
  let afterNext: unknown
  for (const path of differences(wanted, next, stored, [])) {
    const at = (value: unknown) => path.reduce(fieldOf, value)
    const areSame = (one: unknown, other: unknown) => isDeepStrictEqual(at(one), at(other))
    // The handler has left the field alone, and the schema derives it from others.
    if (at(payload) === undefined) continue
    const verb = at(next) === undefined ? 'strips' : 'converts'
    const problem = `the schema of '${queue}' ${verb} ${pathText('value', path)}, so a job does not get back what job.update was given`
    const isGiven = areSame(payload, wanted)
    // Programs of 0.7.0 give a field in the form of the schema's input, or one that the schema only tidies up.
    const isInput =
      typeOf(at(wanted)) !== typeOf(at(next)) || areSame(wanted, stored) || isPartOf(at(wanted), at(stored))
    const isIgnored = at(stored) === undefined && at(next) !== undefined && areSame(next, seen)
    let isHarmless = isGiven && !isIgnored && isInput
    if (isGiven && !isIgnored && !isInput) {
      afterNext ??= onWire(yield mergePayload(stored, seen, next, byItem))
      isHarmless = areSame(afterNext, next)
      if (isHarmless && typeof at(wanted) === 'number')
        isHarmless = at(onWire(yield withField(payload, path, PROBE))) === PROBE
    }
    if (isStrict || !isHarmless) return new GomqError('INVALID_ARGUMENT', `${problem}; ${WAY_OUT}`)
    warnings.push(
      `${problem}; ${verb === 'strips' ? 'add the field to the schema' : 'leave the field as job.value has it'}, or give the queue strictCheckpoints to refuse such a save`,
    )
  }
  for (const warning of warnings) warnOfLoss(warning)
  return { payload, value: result.value }
}

function withField(value: unknown, [name, ...rest]: Path, field: unknown): unknown {
  if (name === undefined) return field
  return Object.assign(Array.isArray(value) ? [] : {}, value, { [name]: withField(fieldOf(value, name), rest, field) })
}

/**
 * The paths at which `got` lacks what `wanted` has. It may have more fields, such as defaults. A list of stored items
 * counts as one field.
 */
function* differences(wanted: unknown, got: unknown, stored: unknown, path: Path): Generator<Path> {
  if (isDeepStrictEqual(wanted, got)) return
  const inside = (name: string | number) => [
    ...differences(fieldOf(wanted, name), fieldOf(got, name), fieldOf(stored, name), [...path, name]),
  ]
  if (Array.isArray(wanted) && Array.isArray(got) && wanted.length === got.length) {
    const paths = [...wanted.keys()].flatMap(inside)
    yield* paths.length > 0 && isPartOf(wanted, stored) ? [path] : paths
  } else if (typeOf(wanted) === 'Object' && typeOf(got) === 'Object') yield* Object.keys(wanted!).flatMap(inside)
  else yield path
}
