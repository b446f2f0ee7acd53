import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { freePort } from '@gomq/test-support'
import { startNginx } from './nginx-process.js'

const MAIN = fileURLToPath(new URL('../../../../examples/assistant/dist/main.js', import.meta.url))

/**
 * Wraps the example's model. A question in JSON can ask for `refusals`, each a 429 with the header `retryAfter`, and
 * for a reply whose usage is `unknown` or `NaN`.
 */
const FAULTY_PROVIDER = `
  import { createRequire } from 'node:module'
  import { model } from ${JSON.stringify(new URL('model.js', pathToFileURL(MAIN)))}
  const { APICallError } = createRequire(${JSON.stringify(MAIN)})('ai')
  const [{ doStream }, refused] = [model, new Map()]
  model.doStream = async (options) => {
    const [{ text }] = options.prompt.findLast(({ role }) => role === 'user').content
    const { refusals = 0, retryAfter, usage } = text.startsWith('{') ? JSON.parse(text) : {}
    if (refused.set(text, (refused.get(text) ?? 0) + 1).get(text) <= refusals) {
      const responseHeaders = retryAfter && { 'retry-after': retryAfter }
      throw new APICallError({ message: 'Too Many Requests', statusCode: 429, responseHeaders })
    }
    const tokens = { total: usage === 'NaN' ? NaN : undefined }
    const withoutUsage = (part) => ({ ...part, usage: { inputTokens: tokens, outputTokens: tokens } })
    const transform = (part, out) => out.enqueue(usage && part.type === 'finish' ? withoutUsage(part) : part)
    return { stream: (await doStream(options)).stream.pipeThrough(new TransformStream({ transform })) }
  }`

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
    const provider = join(this.#directory, 'provider.mjs')
    writeFileSync(provider, FAULTY_PROVIDER)
    const args = ['--import', pathToFileURL(provider).href, MAIN]
    const child = spawn(process.execPath, args, { env: { ...process.env, ...this.#env }, stdio: 'pipe' })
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
