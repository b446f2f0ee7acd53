import { isDeepStrictEqual } from 'node:util'
import { GomqError, pathText } from '@gomq/protocol'
import { asArriving } from '../typed/arriving-value.js'
import type { SchemaResult, StandardSchema } from '../typed/standard-schema.js'
import { InvalidValueError } from '../typed/typed-message.js'
import { familyOf, PayloadMerge } from './payload-merge.js'
import { columnOf, fieldOf, isObject, keyOf, type Parsed, type Path } from './payload-parts.js'
import { ReceivedParts } from './received-parts.js'
import { snapshotOf } from './value-copy.js'
import type { Origin } from './value-history.js'

const WAY_OUT = 'keep the progress in a field that the schema does not convert'

/** How many choices of a merge are tried one by one. Each costs a run of the schema. */
const CHOICES_MAX = 32

/** The cost of an issue is above that of all differences that a payload can have. */
const ISSUE_COST = 2 ** 32

/** A handler's call of `job.update` in a queue with a schema. All values are as they come off the wire. */
export interface UpdateRequest {
  readonly queue: string
  /** The job's payloads in this attempt, with the values that the handler has had for them. The last is stored. */
  readonly versions: ReadonlyMap<number, Parsed>
  readonly origins: readonly Origin[]
  /** The handler's value: a changed output of the schema. */
  readonly wanted: unknown
  /** Whether the handler gets a structured clone of the output. */
  readonly isInThread?: boolean
}

/** The payload to store, and what the schema makes of it. */
export interface UpdatedPayload {
  readonly payload: unknown
  readonly value: unknown
}

/** Yields values for the schema, and gets its results or errors. So one code serves sync and async schemas. */
type Parsing<T> = Generator<unknown, T, SchemaResult<unknown>>

/** What the schema makes of a payload. `output` is a copy of `value`. */
interface Run extends UpdatedPayload {
  readonly output?: unknown
  readonly failure?: { readonly error: unknown; readonly issueCount: number }
}

interface Candidate extends Run {
  /** The fields that the handler has changed, and that the schema does not give back. */
  readonly misses: readonly Path[]
  /** The unchanged fields that it does not give back. */
  readonly computed: readonly Path[]
  /** The columns of stripped fields that are left out. */
  readonly lost: Iterable<string>
}

/**
 * Finds the payload from which the schema makes the handler's value. Returns a promise only if the schema is async.
 *
 * @throws GomqError INVALID_ARGUMENT  the schema would refuse, strip or convert a change
 */
export function updatedPayloadOf(
  schema: StandardSchema,
  request: UpdateRequest,
): UpdatedPayload | Promise<UpdatedPayload> {
  const steps = find(request)
  const advance = (step: IteratorResult<unknown, UpdatedPayload>): UpdatedPayload | Promise<UpdatedPayload> => {
    if (step.done) return step.value
    const onResult = (result: SchemaResult<unknown>) => advance(steps.next(result))
    const onError = (error: unknown) => advance(steps.throw(error))
    let answer: SchemaResult<unknown> | Promise<SchemaResult<unknown>>
    try {
      // A copy, because a schema may change its input.
      answer = schema['~standard'].validate(asArriving(step.value))
    } catch (error) {
      return onError(error)
    }
    return answer instanceof Promise ? answer.then(onResult, onError) : onResult(answer)
  }
  return advance(steps.next())
}

function* find(request: UpdateRequest): Parsing<UpdatedPayload> {
  const found = yield* bestCandidate(request)
  if (found.failure !== undefined) throw found.failure.error
  const refuse = (problem: string, wayOut: string): never => {
    throw new GomqError('INVALID_ARGUMENT', `the schema of '${request.queue}' ${problem}; nothing was saved; ${wayOut}`)
  }
  const miss = found.misses[0] ?? (yield* scaledAnew(request, found))[0]
  if (miss !== undefined) {
    const isStripped = at(found.output, miss) === undefined
    refuse(
      `${isStripped ? 'strips' : 'converts'} ${pathText('value', miss)}, so a job does not get back what job.update was given`,
      isStripped ? 'add the field to the schema, or use job.saveCheckpoint' : WAY_OUT,
    )
  }
  for (const column of found.lost)
    refuse(
      `strips value${column}, and job.update drops it, because its object may be another now`,
      'add the field to the schema, or keep the progress outside that object',
    )
  return { payload: found.payload, value: found.value }
}

/** Merges in the usual way. Unless the schema then returns the handler's value, tries each choice the other way. */
function* bestCandidate(request: UpdateRequest): Parsing<Candidate> {
  const { wanted } = request
  const current = currentOf(request)
  // A schema that only validates needs no merge.
  const plain = isDeepStrictEqual(current.input, current.output) ? yield* run(request, wanted) : undefined
  if (plain && isDeepStrictEqual(plain.output, wanted)) return { ...plain, misses: [], computed: [], lost: [] }
  const received = new ReceivedParts(request.versions, request.origins)
  function* merged(unusual: readonly string[]) {
    const merge = new PayloadMerge(received, wanted, new Set(unusual))
    const result = yield* run(request, merge.payload)
    const differing: Path[] = []
    const computed: Path[] = []
    const isMiss = (path: Path) => {
      const isComputed = merge.keeps(path) && !isOtherItem(received, wanted, result.output, path)
      differing.push(path)
      if (isComputed) computed.push(path)
      return !isComputed
    }
    const misses = result.failure ? [] : differences(wanted, result.output, current.input, [], isMiss)
    const cost = ISSUE_COST * (result.failure?.issueCount ?? 0) + 2 * differing.length - computed.length
    return { ...result, merge, unusual, differing, misses, computed, cost }
  }
  const usual = yield* merged([])
  const families = new Set(
    usual.differing.flatMap((path) => [path, ...path.map((_, end) => path.slice(0, end))].map(familyOf)),
  )
  const suspects = [...usual.merge.choices].filter(
    ([, { kind, path }]) =>
      usual.failure ||
      (usual.misses.length > 0 && kind === 'hidden') ||
      kind === 'doubtful' ||
      families.has(familyOf(path)),
  )
  let best = usual
  const namesOf = (kind: string) => suspects.filter(([, each]) => each.kind === kind).map(([name]) => name)
  const kinds = [
    namesOf('added'),
    namesOf('converted'),
    namesOf('doubtful').slice(0, CHOICES_MAX),
    namesOf('hidden').slice(0, CHOICES_MAX),
  ].filter((names) => names.length > 0)
  const singles = kinds.flatMap((names) => (names.length > 1 ? names.slice(0, CHOICES_MAX) : []))
  // A whole kind goes first, because a schema may report several fields as one issue.
  for (const names of [...kinds, ...singles.map((name) => [name])]) {
    const isUndone = best.unusual.includes(names[0]!)
    if (best.cost === 0 && !isUndone) continue
    const next = yield* merged(
      isUndone ? best.unusual.filter((name) => name !== names[0]) : [...best.unusual, ...names],
    )
    if (next.cost < best.cost || (isUndone && next.cost === best.cost)) best = next
  }
  // A hidden field that has overridden the handler's value was not stripped, and is no loss.
  const refused = suspects.filter(
    ([name, { kind }]) => usual.failure && kind === 'hidden' && best.unusual.includes(name),
  )
  return { ...best, lost: [...best.merge.losses(), ...refused.map(([, { path }]) => columnOf(path))] }
}

function* run({ queue, isInThread }: UpdateRequest, payload: unknown): Parsing<Run> {
  try {
    const result = yield payload
    if (result.issues === undefined) {
      const { value } = result
      return { payload, value, output: snapshotOf(isInThread ? structuredClone(value) : value) }
    }
    const error = new InvalidValueError(queue, result.issues)
    error.message += `; nothing was saved; ${WAY_OUT}, and that it accepts`
    return { payload, value: undefined, failure: { error, issueCount: Math.max(1, result.issues.length) } }
  } catch (error) {
    return { payload, value: undefined, failure: { error, issueCount: 1 } }
  }
}

/** The unchanged numbers that the schema scales only now, as the next branch of a union may. */
function* scaledAnew(request: UpdateRequest, { payload, output, computed }: Candidate): Parsing<Path[]> {
  const numbers = computed.filter(
    (path) => typeof at(payload, path) === 'number' && at(payload, path) === at(request.wanted, path),
  )
  const twice = (value: unknown, path: Path) => 2 * Number(at(value, path))
  const doubled = yield* outputWith(request, payload, numbers, (path) => twice(payload, path))
  return numbers.filter((path) => at(output, path) !== 0 && at(doubled, path) === twice(output, path))
}

/** What the schema makes of the payload with other fields at these paths. */
function* outputWith(
  request: UpdateRequest,
  payload: unknown,
  paths: Path[],
  fieldAt: (path: Path) => unknown,
): Parsing<unknown> {
  if (paths.length === 0) return undefined
  const probe = { payload: asArriving(payload) }
  for (const path of paths)
    Object.assign(at(probe, ['payload', ...path].slice(0, -1))!, { [path.at(-1) ?? 'payload']: fieldAt(path) })
  return (yield* run(request, probe.payload)).output
}

function currentOf({ versions }: UpdateRequest): Parsed {
  return [...versions.values()].at(-1)!
}

/** Whether the path is in a received item for which the schema returns another one, because it sorts the list. */
function isOtherItem(received: ReceivedParts, wanted: unknown, got: unknown, path: Path): boolean {
  const item = path.slice(0, path.findLastIndex((name) => typeof name === 'number') + 1)
  if (item.length === 0) return false
  const [one, other] = [wanted, got].map((value) => received.withOutput(item, at(value, item)))
  return one !== undefined && other !== undefined && !isDeepStrictEqual(one.input, other.input)
}

/**
 * The paths at which `got` lacks what `wanted` has. It may have more fields, such as defaults. A list of stored items
 * counts as one field.
 */
function differences(
  wanted: unknown,
  got: unknown,
  stored: unknown,
  path: Path,
  counts: (path: Path) => boolean,
): Path[] {
  if (isDeepStrictEqual(wanted, got)) return []
  const inside = (name: string | number) =>
    differences(fieldOf(wanted, name), fieldOf(got, name), fieldOf(stored, name), [...path, name], counts)
  if (Array.isArray(wanted) && Array.isArray(got) && wanted.length === got.length) {
    const paths = [...wanted.keys()].flatMap(inside)
    return paths.length > 0 && isPartOf(wanted, stored) ? [path] : paths
  }
  return isObject(wanted) && isObject(got) ? Object.keys(wanted).flatMap(inside) : [path].filter(counts)
}

/** Whether both are arrays, and `whole` has every item of `part`. */
function isPartOf(part: unknown, whole: unknown): boolean {
  if (!Array.isArray(part) || !Array.isArray(whole)) return false
  const items = new Set(whole.map(keyOf))
  return part.every((item) => items.has(keyOf(item)))
}

function at(value: unknown, path: Path): unknown {
  return path.reduce(fieldOf, value)
}
