import { setTimeout as delay } from 'node:timers/promises'

/** Reads a key of etcd again and again, over its JSON gateway. */
export class LeaderKeyWatch implements AsyncDisposable {
  readonly #url: string
  readonly #key: string
  #isOver = false
  #running: Promise<void> = Promise.resolve()
  #revision: string | undefined
  #waiters: ((gone: { readonly goneMs: number }) => void)[] = []

  private constructor(url: string, key: string) {
    this.#url = url
    this.#key = Buffer.from(key).toString('base64')
  }

  static async start(url: string, key: string): Promise<LeaderKeyWatch> {
    const watch = new LeaderKeyWatch(url, key)
    watch.#revision = await watch.#read()
    watch.#running = watch.#run()
    return watch
  }

  /** Resolves when the current key is gone, with the first `performance.now()` at which that was certain. */
  gone(): Promise<{ readonly goneMs: number }> {
    return new Promise((resolve) => this.#waiters.push(resolve))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isOver = true
    await this.#running
  }

  async #run(): Promise<void> {
    while (!this.#isOver) {
      const revision = await this.#read()
      if (revision !== this.#revision && this.#revision !== undefined) {
        for (const resolve of this.#waiters.splice(0)) resolve({ goneMs: performance.now() })
      }
      this.#revision = revision
      await delay(10)
    }
  }

  async #read(): Promise<string | undefined> {
    const body = JSON.stringify({ key: this.#key })
    const response = await fetch(`${this.#url}/v3/kv/range`, { method: 'POST', body })
    return ((await response.json()) as { kvs?: { create_revision: string }[] }).kvs?.[0]?.create_revision
  }
}
