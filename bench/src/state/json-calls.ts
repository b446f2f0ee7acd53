import { once } from 'node:events'
import { Agent, type IncomingMessage, request } from 'node:http'
import { json } from 'node:stream/consumers'

/** Sends JSON over connections that stay open. It costs little, so that the broker decides the rate. */
export class JsonCalls implements Disposable {
  readonly #agent = new Agent({ keepAlive: true })
  readonly #address: string

  constructor(address: string) {
    this.#address = address
  }

  /** @throws Error  the status is not 200 */
  async send<T>(method: string, path: string, body: object, more: Record<string, string> = {}): Promise<T> {
    const headers = { 'content-type': 'application/json', ...more }
    const sent = request(`http://${this.#address}${path}`, { method, agent: this.#agent, headers })
    const [answer] = (await once(sent.end(JSON.stringify(body)), 'response')) as [IncomingMessage]
    const content = await json(answer)
    if (answer.statusCode !== 200) throw new Error(`${method} ${path}: ${JSON.stringify(content)}`)
    return content as T
  }

  [Symbol.dispose](): void {
    this.#agent.destroy()
  }
}
