import { startBroker } from './broker-process.js'
import { call, get } from './http-client.js'

/** An entry of an answer. */
export type Item = Record<string, unknown>

/** The counts of a queue without jobs. */
export const NONE = { delayed: 0, blocked: 0, queued: 0, inWork: 0, retrying: 0, done: 0, dead: 0, cancelled: 0 }

/** A broker with HTTP, and requests for the jobs of its queue `q`. */
export async function scene(args: string[] = []) {
  const broker = await startBroker(args)
  const send = async (method: string, path: string, body?: object, headers = {}) =>
    (await call(broker, method, path, body, headers)).json
  const read = async (path: string) => (await get(broker, path)).json
  const items = async (path: string) => (await read(path))['items'] as Item[]
  const add = async (more: object = {}) => (await send('POST', '/v1/jobs', { queue: 'q', body: 1, ...more }))['id']
  const take = async (owner: object = { queue: 'q' }) =>
    ((await send('POST', '/v1/groups/take', { ...owner, waitMs: 10_000 }))['items'] as Item[])[0]!
  const settle = ({ receipt }: Item, outcome: string, more = {}) =>
    send('POST', '/v1/groups/settle', { items: [{ receipt, outcome, ...more }] })
  /** Adds a job to an empty queue, and lets its attempt end. */
  const fail = async (outcome: 'dead' | 'retry', error: string, more: object = {}) => {
    const id = await add({ retry: { delaysMs: ['1h'] }, ...more })
    await settle(await take(), outcome, { reason: error })
    return id
  }
  return { fail, broker, send, read, items, add, take, settle }
}
