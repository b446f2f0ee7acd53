import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import type { ProbeAnswer, ProbeRequest } from './probe.js'

/** Sends a request to the probe in a process that was started with it. */
export async function askProbe<K extends ProbeRequest['kind']>(
  child: ChildProcess,
  kind: K,
): Promise<Extract<ProbeAnswer, { kind: K }>> {
  child.send({ kind })
  const [answer] = await once(child, 'message')
  return answer
}

/**
 * An idle process that runs next to the measured one. It does no work, so the pauses of its event loop show what the
 * machine itself causes.
 */
export class IdleLoop implements Disposable {
  readonly #child: ChildProcess

  private constructor(child: ChildProcess) {
    this.#child = child
  }

  /** Starts the process. It ends with its scope, or with this process. */
  static start(): IdleLoop {
    const probe = ['--import', new URL('./probe.js', import.meta.url).href]
    const code = "process.once('disconnect', () => process.exit()); setInterval(() => {}, 1e9)"
    return new IdleLoop(
      spawn(process.execPath, [...probe, '--eval', code], { stdio: ['ignore', 'ignore', 'inherit', 'ipc'] }),
    )
  }

  /** Starts to measure pauses. */
  async watch(): Promise<void> {
    await askProbe(this.#child, 'watch')
  }

  /** The pauses since {@link watch}. */
  watched(): Promise<Extract<ProbeAnswer, { kind: 'watched' }>> {
    return askProbe(this.#child, 'watched')
  }

  [Symbol.dispose](): void {
    this.#child.kill('SIGKILL')
  }
}
