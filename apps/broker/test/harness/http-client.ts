import { request } from 'node:http'

/** Something that serves HTTP on loopback. */
export interface HttpTarget {
  readonly http: { readonly port: number } | undefined
}

/** An HTTP response, with its body parsed as JSON. */
export interface Answer {
  status: number
  type: string
  json: Record<string, unknown>
}

/** Sends one request on its own connection. */
export function call(
  broker: HttpTarget,
  method: string,
  path: string,
  body?: string | Uint8Array,
  headers: Record<string, string> = {},
): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const { port } = broker.http!
    const outgoing = request({
      host: '127.0.0.1',
      port,
      method,
      path,
      agent: false,
      headers: { 'content-type': 'application/json', ...headers },
    })
    outgoing.on('error', reject)
    outgoing.on('response', (incoming) => {
      const chunks: Buffer[] = []
      incoming.on('data', (chunk: Buffer) => chunks.push(chunk))
      incoming.on('end', () => {
        const text = Buffer.concat(chunks).toString()
        const json = text === '' ? {} : JSON.parse(text)
        resolve({ status: incoming.statusCode ?? 0, type: incoming.headers['content-type'] ?? '', json })
      })
    })
    outgoing.end(body)
  })
}

/** Sends a message with `POST /pub`. */
export const publish = (broker: HttpTarget, message: unknown): Promise<Answer> =>
  call(broker, 'POST', '/pub', JSON.stringify(message))

/** Sends a JSON body with PUT. */
export const put = (broker: HttpTarget, path: string, body: unknown): Promise<Answer> =>
  call(broker, 'PUT', path, JSON.stringify(body))

/** Publishes texts one by one, and returns their offsets. Each text is also its message's key. */
export async function publishEach(broker: HttpTarget, topic: string, ...bodies: string[]): Promise<number[]> {
  const offsets: number[] = []
  for (const body of bodies) offsets.push((await publish(broker, { topic, body, key: body })).json['offset'] as number)
  return offsets
}
