import { askBroker, queryOf } from '../connecting/broker-http.js'
import { printable } from '../output/format.js'
import { Notes } from '../output/notes.js'
import { print } from '../output/output.js'
import { sizeText } from '../output/units.js'
import type { GlobalOptions } from '../program/options.js'

/** A request to remove a topic, a session or a durable subscription. */
export type RemoveRequest =
  | { readonly what: 'topic'; readonly topic: string; readonly dryRun: boolean }
  | { readonly what: 'session'; readonly clientId: string }
  | { readonly what: 'subscription'; readonly clientId: string; readonly name: string }

const PATHS = { topic: '/v1/topics', session: '/v1/sessions', subscription: '/v1/subscriptions' } as const

/** Removes a topic, a session or a durable subscription through the broker's HTTP API, and reports the result. */
export async function remove(request: RemoveRequest, globals: GlobalOptions): Promise<void> {
  const { json, quiet } = globals
  const answer = await askBroker(globals, pathOf(request), { method: 'DELETE' })
  new Notes(process.stderr, quiet).report(printable(doneText(request, answer as { readonly deadBytes?: number })))
  if (!json) return
  await print(`${JSON.stringify(answer)}\n`)
}

/** Path and query of the resource to delete. */
export function pathOf(request: RemoveRequest): string {
  const { what, ...fields } = request
  const texts = Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, String(value)]))
  return `${PATHS[what]}?${queryOf(texts)}`
}

function doneText(request: RemoveRequest, { deadBytes }: { readonly deadBytes?: number }): string {
  switch (request.what) {
    case 'topic':
      return request.dryRun
        ? `nothing is changed; ${sizeText(deadBytes)} of ${request.topic} would be removed`
        : `all messages of ${request.topic} are removed`
    case 'session':
      return `the session and the durable subscriptions of ${request.clientId} are removed`
    case 'subscription':
      return `the subscription ${request.name} of ${request.clientId} is removed`
  }
}
