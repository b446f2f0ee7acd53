import type { Field, FilledField } from './field.js'
import type { RequiredPermission } from './required-permission.js'
import type { Shape } from './shape.js'

/** Where an operation is in the HTTP API. A caller needs no more than this to make a request. */
export interface Endpoint {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE'
  readonly path: string
  /** Whether its fields are query parameters, though its method could have a body. */
  readonly isBodiless?: true
}

/**
 * The one description of an admin operation. The broker's route, the OpenAPI document, the reference pages, the admin
 * client, gomqctl and the console follow from it.
 *
 * @typeParam Checked  the input as the broker's handler gets it. It differs from `Input` where a field converts its
 *   value, such as `'7d'` to milliseconds
 */
export interface Operation<Input, Answer, Checked = Input> extends Endpoint {
  /** Another path of the same operation. */
  readonly formerPath?: string
  /** The permission that a caller needs if there are users. */
  readonly permission: RequiredPermission
  readonly summary: string
  /** See {@link isInQuery} for where each field is in a request. */
  readonly input: Fields<Checked>
  /** A valid body, for the error about one that is not an object. */
  readonly example?: string
  readonly answer: { readonly description: string; readonly shape: Shape<Answer> }
  /** Status codes of problem documents that it may answer with, beside those of every route. */
  readonly problems?: readonly number[]
  /** Where it carries the values of jobs. Then it also takes the field `exactIntegers`: see `fieldsOf`. */
  readonly jobValuesIn?: 'request' | 'answer'
  /** Never set. */
  readonly types?: { readonly input: Input; readonly checked: Checked; readonly answer: Answer }
}

/** A field for each property of `T`. */
export type Fields<T> = {
  readonly [Name in keyof Required<T>]: undefined extends T[Name]
    ? Field<Exclude<T[Name], undefined>>
    : FilledField<T[Name]>
}

/** `Input` after its amounts, such as `'7d'`, were converted to numbers. */
export type Converted<Input, Name extends keyof Input> = Omit<Input, Name> & {
  readonly [_ in Name]?: number | null | undefined
}

/** `Input` after some properties have got their defaults. */
export type Defaulted<Input, Name extends keyof Input> = Omit<Input, Name> & {
  readonly [Each in Name]-?: NonNullable<Input[Each]>
}

/** The input of an operation that has none. */
export type NoInput = Record<never, never>

/** The input of an operation that has a plan. Any other change refuses `dryRun`. */
export interface DryRunInput {
  /** Changes nothing, and answers with what would happen. */
  readonly dryRun?: boolean | undefined
}

/** Whether a field is a query parameter. The others are in a JSON body. */
export function isInQuery({ method, isBodiless }: Endpoint, field: string): boolean {
  return method === 'GET' || method === 'DELETE' || isBodiless || field === 'dryRun'
}

/** An HTTP request, without its headers. */
export interface OperationRequest {
  readonly method: Endpoint['method']
  /** Path and query. */
  readonly url: string
  /** To be sent as JSON. */
  readonly body?: Readonly<Record<string, unknown>>
}

/** The request for an operation. Undefined fields are left out, and so is a query parameter that is false. */
export function requestOf(endpoint: Endpoint, input: object): OperationRequest {
  const given = Object.entries(input).filter(([, value]) => value !== undefined)
  // A space becomes `%20`: the broker refuses a `+` where it could be a wildcard.
  const query = given
    .filter(([name, value]) => isInQuery(endpoint, name) && value !== false)
    .flatMap(([name, value]) => [value].flat().map((each) => `${name}=${encodeURIComponent(each)}`))
  const body = given.filter(([name]) => !isInQuery(endpoint, name))
  return {
    method: endpoint.method,
    url: query.length === 0 ? endpoint.path : `${endpoint.path}?${query.join('&')}`,
    ...(body.length > 0 && { body: Object.fromEntries(body) }),
  }
}

/** A header of the answer to `OPTIONS`: the methods for which the broker repeats its answer to an `Idempotency-Key`. */
export const KEYED_METHODS_HEADER = 'gomq-keyed-methods'

/** A header of the answer to `OPTIONS`, if keys from before this epoch of the leader may be forgotten. */
export const KEYS_SINCE_HEADER = 'gomq-keys-since-epoch'
