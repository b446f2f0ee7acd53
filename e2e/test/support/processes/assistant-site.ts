import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { freePort } from '@gomq/test-support'
import { startNginx } from './nginx-process.js'

const MAIN = fileURLToPath(new URL('../../../../examples/assistant/dist/main.js', import.meta.url))

type Nginx = Awaited<ReturnType<typeof startNginx>>

/** The built `examples/assistant` behind nginx on its defaults. Its port and data stay the same over a restart. */
export class AssistantSite {
  /** The lines that the example has printed to standard output, in all its runs. */
  readonly printed: string[] = []
  readonly #directory = mkdtempSync(join(tmpdir(), 'gomq-assistant-'))
  readonly #nginx: Nginx
  readonly #env: NodeJS.ProcessEnv
  #child: ChildProcess | undefined
  #ended: Promise<unknown[]> = Promise.resolve([])

  private constructor(nginx: Nginx, port: number, brokerUrl: string | undefined) {
    this.#nginx = nginx
    this.#env = { PORT: String(port), DATA_DIR: this.#directory, GOMQ_URL: brokerUrl }
  }

  /** @param brokerUrl  without it, the example starts its own broker */
  static async start(brokerUrl?: string): Promise<AssistantSite> {
    const port = await freePort()
    const site = new AssistantSite(
      await startNginx(`location / { proxy_pass http://127.0.0.1:${port}; }`),
      port,
      brokerUrl,
    )
    try {
      await site.startServer()
      return site
    } catch (error) {
      await site[Symbol.asyncDispose]()
      throw error
    }
  }

  /** The URL of nginx. */
  get url(): string {
    return this.#nginx.url
  }

  /** Starts the example, and waits until it listens. */
  startServer(): Promise<void> {
    const child = spawn(process.execPath, [MAIN], { env: { ...process.env, ...this.#env }, stdio: 'pipe' })
    this.#child = child
    this.#ended = once(child, 'close')
    let stderr = ''
    child.stderr.on('data', (text) => (stderr += text))
    return new Promise((resolve, reject) => {
      createInterface({ input: child.stdout }).on('line', (line) => {
        this.printed.push(line)
        if (line === `The assistant is at http://127.0.0.1:${this.#env['PORT']}`) resolve()
      })
      child.once('close', () => reject(new Error(`the example ended before it listened; it said:\n${stderr}`)))
    })
  }

  /** Ends the example, but not nginx. @returns the exit code; null if the signal ended the process */
  async stopServer(signal: NodeJS.Signals): Promise<unknown> {
    this.#child?.kill(signal)
    return (await this.#ended)[0]
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.stopServer('SIGKILL'), this.#nginx[Symbol.asyncDispose]()])
    rmSync(this.#directory, { recursive: true, force: true })
  }
}
