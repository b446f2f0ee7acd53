import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, mkdtempSync, openSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { freePort } from '@gomq/test-support'
import { PROFILE_SIGNAL } from '../profile/handover.js'
import { profileIn } from '../profile/server-profile.js'
import type { Server, Usage } from '../systems/system.js'
import { processesOfGroup, usageOf } from './process-usage.js'

const READY_MS_MAX = 120_000
const OUTPUT = 'bench-output'
const STOP_MS_MAX = 20_000

/** How to start a server in its own data directory. */
export interface Launch {
  readonly command: string
  readonly args: readonly string[]
  readonly env?: Readonly<Record<string, string>>
  /**
   * Either a pattern for the output line with the server's address (the first capture group), or the loopback port on
   * which the server will listen.
   */
  readonly ready: RegExp | number
  /** Maps the listening address to the address for clients; by default they are the same. */
  readonly addressOf?: ((listening: string) => string) | undefined
  /** Whether the server is a Node.js process started with `PROFILE_ARGS`. */
  readonly isProfiled?: boolean | undefined
}

/** A measured server. It has its own process group, and a data directory that is removed when it stops. */
export class ServerProcess implements Server {
  readonly address: string
  #child: ChildProcess
  readonly #launch: Launch
  readonly #directory: string
  readonly #pids: readonly number[]

  private constructor(child: ChildProcess, address: string, directory: string, launch: Launch) {
    this.#child = child
    this.address = address
    this.#directory = directory
    this.#pids = processesOfGroup(child.pid!)
    this.#launch = launch
  }

  /** @throws Error  if the server exits or is not ready in two minutes; the message has the end of its output */
  static async start(
    workDirectory: string,
    launchIn: (directory: string) => Launch | Promise<Launch>,
  ): Promise<ServerProcess> {
    const directory = mkdtempSync(join(workDirectory, 'data-'))
    const launch = await launchIn(directory)
    const { command, ready, addressOf } = launch
    const output = join(directory, OUTPUT)
    const child = spawnIn(directory, launch)
    let failure: string | undefined
    child.once('error', (error) => (failure = error.message))
    child.once('exit', (code, signal) => (failure ??= `it ended with ${signal ?? `code ${code}`}`))
    const endMs = performance.now() + READY_MS_MAX
    for (;;) {
      const address = typeof ready === 'number' ? await listening(ready) : ready.exec(readFileSync(output, 'utf8'))?.[1]
      if (failure === undefined && address !== undefined)
        return new ServerProcess(child, addressOf?.(address) ?? address, directory, launch)
      if (failure === undefined && performance.now() > endMs) failure = 'it does not come up'
      if (failure !== undefined) {
        const said = readFileSync(output, 'utf8').slice(-2000)
        killGroup(child, 'SIGKILL')
        rmSync(directory, { recursive: true, force: true })
        throw new Error(`${command}: ${failure}\n${said}`)
      }
      await sleep(20)
    }
  }

  /**
   * Starts a server on a free loopback port that is passed to `launchIn`. The server is ready when it listens there.
   * @throws Error  see {@link start}
   */
  static startOnPort(
    workDirectory: string,
    launchIn: (directory: string, port: number) => Omit<Launch, 'ready'> | Promise<Omit<Launch, 'ready'>>,
  ): Promise<ServerProcess> {
    return ServerProcess.start(workDirectory, async (directory) => {
      const port = await freePort()
      return { ...(await launchIn(directory, port)), ready: port }
    })
  }

  /** Disk space of the segments in the log of a GoMQ broker. */
  get storedBytes(): number {
    const folder = join(this.#directory, 'log')
    const segments = readdirSync(folder).filter((name) => name.endsWith('.log'))
    return segments.reduce((bytes, name) => bytes + statSync(join(folder, name)).size, 0)
  }

  get profiler(): Server['profiler'] {
    if (!this.#launch.isProfiled) return undefined
    const toggle = () => void this.#child.kill(PROFILE_SIGNAL)
    return {
      start: toggle,
      stop: () => {
        toggle()
        return profileIn(this.#directory)
      },
    }
  }

  usage(): Usage {
    return usageOf(this.#pids)
  }

  async crash(): Promise<void> {
    killGroup(this.#child, 'SIGKILL')
    await once(this.#child, 'exit')
    this.#child = spawnIn(this.#directory, this.#launch)
  }

  async stop(): Promise<void> {
    const gone = new Promise((resolve) => this.#child.once('exit', resolve))
    const isGone = this.#child.exitCode !== null || this.#child.signalCode !== null
    if (!isGone) {
      killGroup(this.#child, 'SIGTERM')
      const timer = setTimeout(() => killGroup(this.#child, 'SIGKILL'), STOP_MS_MAX)
      await gone
      clearTimeout(timer)
    }
    rmSync(this.#directory, { recursive: true, force: true, maxRetries: 3 })
  }
}

function spawnIn(directory: string, { command, args, env }: Launch): ChildProcess {
  const fd = openSync(join(directory, OUTPUT), 'a')
  const child = spawn(command, args, {
    stdio: ['ignore', fd, fd],
    env: { ...process.env, ...env },
    cwd: directory,
    detached: true,
  })
  closeSync(fd)
  const endGroup = () => killGroup(child, 'SIGKILL')
  process.once('exit', endGroup)
  return child.once('exit', () => process.removeListener('exit', endGroup))
}

function killGroup(child: ChildProcess, signal: NodeJS.Signals): void {
  try {
    if (child.pid !== undefined) process.kill(-child.pid, signal)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error
  }
}

async function listening(port: number): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1')
    socket.once('connect', () => {
      socket.destroy()
      resolve(`127.0.0.1:${port}`)
    })
    socket.once('error', () => resolve(undefined))
  })
}
