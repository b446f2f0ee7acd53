import { isDate } from 'node:util/types'
import {
  type AnswerOf,
  type EntryOf,
  type InputOf,
  isInQuery,
  type ListName,
  OPERATIONS,
  type OperationName,
  type Preview,
  type WithEffect,
} from '@gomq/api'
import { checkIfOptions } from '../options/extra-options.js'
import { RETRY_RULES } from '../options/option-names.js'
import { abortSignal, checkOptions, refuse, refuseEmptyFilters, refuseOthers } from '../options/option-rules.js'
import { withoutTemporal } from '../options/temporal.js'
import type { AdminTransport, CallOptions } from './admin-transport.js'

/** Options of a change that can say what it would do. */
export interface DryRunOptions<IsDry extends boolean = boolean> extends CallOptions {
  /** Changes nothing, and answers with what would happen. */
  readonly dryRun?: IsDry | undefined
}

/** The answer to a change with its effect, or to its dry run. */
export type Outcome<IsDry extends boolean, Answer> = IsDry extends true ? Preview : Answer & WithEffect

/** The fields of an operation that a method takes as arguments. */
type Arguments<Name extends OperationName> = Partial<InputOf<Name>>

/** The other fields. The type fails if a method offers an option that the operation lacks. */
type Options<Name extends OperationName, Given> = Given & {
  readonly [Field in keyof Given]: Field extends 'signal'
    ? unknown
    : Field extends keyof InputOf<Name>
      ? InputOf<Name>[Field]
      : never
}

/** The iterators page by themselves, so these fields are no options. */
const PAGING_FIELDS: readonly string[] = ['after', 'limit', 'timeoutMs']

/** The fields by which a list or a change selects. Without one of them it would select more. */
const FILTERS: readonly string[] = [
  ...['queue', 'group', 'parent', 'states', 'kind', 'tenant', 'since', 'until', 'error', 'errorKind', 'payload', 'ids'],
  ...['offsets', 'before', 'topic', 'state', 'text', 'key', 'header', 'offset', 'contains', 'clientId', 'user', 'name'],
  'id',
]

/** Turns the arguments and options of a method into a call of an operation. */
export class AdminCalls {
  readonly #transport: AdminTransport

  constructor(transport: AdminTransport) {
    this.#transport = transport
  }

  /** Calls an operation. */
  async call<Name extends OperationName, Given extends CallOptions>(
    name: Name,
    given: Arguments<Name>,
    options: Options<Name, Given> | undefined,
  ): Promise<AnswerOf<Name>> {
    const input = inputOf(name, given, options)
    checkIfOptions(Object(input).retry, RETRY_RULES)
    return await this.#transport.call(name, input, options)
  }

  /** Calls an operation whose dry run answers with only the effect. */
  async change<Name extends OperationName>(
    name: Name,
    given: Arguments<Name>,
    options: DryRunOptions | undefined,
  ): Promise<never> {
    return (await this.call(name, given, options as never)) as never
  }

  /** The entries of a list. */
  async *list<Name extends ListName>(
    name: Name,
    given: Arguments<Name>,
    options: CallOptions | undefined,
  ): AsyncGenerator<EntryOf<Name>, void, undefined> {
    const input = inputOf(name, given, options)
    for await (const { items } of this.#transport.pages(name, input, options)) yield* items
  }

  /** The one entry of a list that `given` names. The broker answers with an error if there is none. */
  async one<Name extends ListName>(
    name: Name,
    given: Arguments<Name>,
    options: CallOptions | undefined,
  ): Promise<EntryOf<Name>> {
    const { value } = await this.list(name, given, options).next()
    return value as EntryOf<Name>
  }
}

/**
 * The options of a method, if they are a plain object. A list of offsets in their place must not count as "no options",
 * and a `dryRun` that is inherited must not be overlooked.
 */
export function optionsOf<Given extends object>(options: Given | undefined): Partial<Given> {
  if (options === undefined) return {}
  // Not `=== Object.prototype`: the object may come from another realm, as it does in Jest.
  const prototype = typeof options === 'object' && options !== null ? Object.getPrototypeOf(options) : Array.prototype
  const isPlain =
    prototype === null || (Object.getPrototypeOf(prototype) === null && Object.hasOwn(prototype, 'hasOwnProperty'))
  return isPlain ? options : refuse('the last argument', options, 'a plain object of options')
}

/** The options of a method that offers none of its operation's fields. */
export function signalOnly(options: CallOptions | undefined): CallOptions {
  refuseOthers(Object.keys(optionsOf(options)), ['signal'])
  return options ?? {}
}

/**
 * Makes the methods of a resource refuse an argument too many. It may be a `dryRun`, which must not be ignored. No
 * parameter may have a default value, because `length` would not count it.
 */
export function refuseExtraArguments(resource: object): void {
  const prototype = Object.getPrototypeOf(resource) as Record<string, (...args: unknown[]) => unknown>
  for (const name of Object.getOwnPropertyNames(prototype).filter((name) => name !== 'constructor')) {
    const method = prototype[name]!
    const value = (...args: unknown[]) => {
      const extra = args.slice(method.length).find((arg) => arg !== undefined)
      if (extra !== undefined) refuse(`an argument too many for ${name}()`, extra, 'all options in one object')
      return method.apply(resource, args)
    }
    Object.defineProperty(resource, name, { value, writable: true, configurable: true })
  }
}

/** @throws GomqError INVALID_ARGUMENT  an argument is missing, or an option is unknown */
function inputOf<Name extends OperationName>(
  name: Name,
  given: object,
  options: CallOptions | undefined,
): InputOf<Name> {
  const operation = OPERATIONS[name]
  for (const [field, value] of Object.entries(given)) {
    // In a query anything would become text, such as "undefined" or "[object Object]".
    if (value == null || (typeof value === 'object' && isInQuery(operation, field)))
      refuse(field, value, field === 'offset' ? 'a number' : 'a value such as text')
  }
  const { signal, ...fields } = withoutTemporal(optionsOf(options))
  checkOptions({ signal }, { signal: abortSignal })
  const isPaging = (field: string) => PAGING_FIELDS.includes(field) && isInQuery(operation, field)
  const known = Object.keys(operation.input).filter((field) => !(field in given || isPaging(field)))
  refuseOthers(Object.keys(fields), [...known, 'signal'])
  // The other operations store what they get, and there `undefined` means the default.
  const isRead = operation.method === 'GET'
  if (isRead || operation.method === 'DELETE' || 'dryRun' in operation.input)
    refuseEmptyFilters(isRead ? 'read' : 'change', fields, FILTERS)
  // In a query, null and dates would become text that the broker does not understand.
  const sent = Object.entries(fields)
    .filter(([field, value]) => !(isRead && value === null && FILTERS.includes(field)))
    .map(([field, value]) => [field, isDate(value) && isInQuery(operation, field) ? value.getTime() : value])
  return { ...Object.fromEntries(sent), ...given } as InputOf<Name>
}
