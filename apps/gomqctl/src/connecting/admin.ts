import type { AnswerOf, EntryOf, InputOf, ListName, OperationName, Page } from '@gomq/api'
import { PAGE_ENTRIES_MAX } from '@gomq/api'
import { GomqError } from '@gomq/client'
import { AdminTransport, parseAdminAddress } from '@gomq/client/internal'
import { queueOf } from '@gomq/protocol'
import { tlsCredentials } from '@gomq/protocol/node'
import { printable } from '../output/format.js'
import { type GlobalOptions, NO_HTTP } from '../program/options.js'
import { closestTo } from '../program/spelling.js'
import { passwordOf, tlsOptionsOf, withLoginAdvice } from './connection-options.js'

/**
 * Calls an operation at the broker that the options name.
 * @param timeoutMs  30 seconds by default
 * @throws GomqError  see {@link AdminTransport.call}
 */
export async function ask<Name extends OperationName>(
  globals: GlobalOptions,
  operation: Name,
  input: InputOf<Name>,
  timeoutMs?: number,
): Promise<AnswerOf<Name>> {
  try {
    return await transportOf(globals, timeoutMs).call(operation, input)
  } catch (error) {
    if (!(error instanceof GomqError)) throw error
    throw withLoginAdvice(await withSimilarName(error, input, globals), globals)
  }
}

/**
 * Reads a whole list, page by page.
 * @param onPage  gets each whole answer
 * @throws GomqError  also PROTOCOL_ERROR: the server is not a broker
 */
export async function* pagesOf<Name extends ListName>(
  globals: GlobalOptions,
  operation: Name,
  input: InputOf<Name>,
  onPage?: (page: AnswerOf<Name>) => void,
): AsyncGenerator<readonly EntryOf<Name>[], void> {
  for (let after: string | undefined; ;) {
    const page = (await ask(globals, operation, { ...input, limit: PAGE_ENTRIES_MAX, after })) as Page<EntryOf<Name>>
    const { items, next } = page ?? {}
    if (!isObjectList(items) || (next !== undefined && typeof next !== 'string')) throw noBroker(globals, 'status 200')
    onPage?.(page as AnswerOf<Name>)
    yield items
    if (next === undefined) return
    if (next === after) throw noBroker(globals, 'it answers with the same page again')
    after = next
  }
}

/** Whether a field of an answer is a list of objects. */
export function isObjectList(list: unknown): boolean {
  return Array.isArray(list) && list.every((item) => typeof item === 'object' && item !== null)
}

/** The error for a server whose answer is not that of a broker. */
export function noBroker({ http }: GlobalOptions, why: string): GomqError {
  const where = http.replace(/^https?:\/\//, '')
  const message = `the server at ${where} is not a broker's HTTP (${why}); give the broker's HTTP address with --http host:port`
  return new GomqError('PROTOCOL_ERROR', message, { subcode: 'HTTP_ADDRESS' })
}

function transportOf(globals: GlobalOptions, timeoutMs: number | undefined): AdminTransport {
  const { namedBy, connect, http, username } = globals
  if (namedBy !== 'connect' && http === NO_HTTP)
    throw new GomqError(
      'INVALID_ARGUMENT',
      "this command needs the broker's HTTP address, but GOMQ_HTTP or --http says that there is none; name one with --http host:port",
      { subcode: 'HTTP_ADDRESS' },
    )
  const addresses = (namedBy === 'connect' ? connect : [http]).map(parseAdminAddress)
  return new AdminTransport({
    addresses: () => addresses,
    login: username === undefined ? undefined : { username, password: passwordOf(globals) ?? '' },
    credentials: addresses.some(({ isTls }) => isTls) ? tlsCredentials(tlsOptionsOf(globals)) : {},
    timeoutMs,
    advice: { http: 'with --http host:port', native: 'with --connect host:port' },
  })
}

/** Adds the name that was probably meant to the error for a queue, group or schedule that does not exist. */
async function withSimilarName(error: GomqError, input: object, globals: GlobalOptions): Promise<GomqError> {
  const { name, queue = queueOf(name ?? '') } = input as { name?: string; queue?: string }
  const isOfGroup = error.code === 'NO_SUCH_GROUP'
  const typed = isOfGroup ? (queue ?? name) : error.code === 'NO_SUCH_SCHEDULE' && name
  if (!typed) return error
  const list = !isOfGroup ? 'listSchedules' : queue === undefined ? 'listGroups' : 'listQueues'
  const page = await ask(globals, list, { limit: PAGE_ENTRIES_MAX }).catch(() => undefined)
  const meant = closestTo(typed, page?.items.map(({ name }) => name) ?? [])
  const hint = meant ? '' : '; a queue of another cluster is not known here'
  const message = isOfGroup && queue ? `no queue has the name ${JSON.stringify(queue)}${hint}` : error.message
  return new GomqError(error.code, `${message}${meant ? `; did you mean ${printable(meant)}?` : ''}`, { cause: error })
}
