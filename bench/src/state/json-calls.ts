import { once } from 'node:events'
import { Agent, type IncomingMessage, type RequestOptions, request } from 'node:http'
import { text } from 'node:stream/consumers'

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
    return JSON.parse(await this.text(path, { method, headers }, JSON.stringify(body)))
  }

  /** @throws Error  the status is not 200 */
  async get<T>(path: string): Promise<T> {
    return JSON.parse(await this.text(path))
  }

  /** @throws Error  the status is not 200 */
  async text(path: string, options: RequestOptions = {}, body?: string): Promise<string> {
    const sent = request(`http://${this.#address}${path}`, { ...options, agent: this.#agent })
    const [answer] = (await once(sent.end(body), 'response')) as [IncomingMessage]
    const content = await text(answer)
    if (answer.statusCode !== 200) throw new Error(`${sent.method} ${path}: ${content}`)
    return content
  }

  [Symbol.dispose](): void {
    this.#agent.destroy()
  }
}
