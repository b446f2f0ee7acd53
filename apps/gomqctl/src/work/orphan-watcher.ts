import { spawn } from 'node:child_process'
import type { Writable } from 'node:stream'
import { HAS_GROUPS, type ProgramRun } from './program-run.js'

/**
 * Kills the process groups in the last whole line of its input, when that input ends. It ignores the signals that a
 * supervisor may send to all processes, because gomqctl outlives them.
 */
const SCRIPT = `trap '' HUP INT QUIT TERM; last=; while read -r line; do last=$line; done; kill -9 $last`

/**
 * A shell that kills the programs when gomqctl dies without a chance to do so, as by SIGKILL. It reads a pipe from
 * gomqctl, which the system then closes. On Windows, or without a shell, nothing is watched.
 */
export class OrphanWatcher implements Disposable {
  readonly #pipe: Writable | undefined

  constructor() {
    if (!HAS_GROUPS) return
    // In a process group of its own, it survives a SIGKILL to that of gomqctl.
    const shell = spawn('sh', ['-c', SCRIPT], { stdio: ['pipe', 'ignore', 'ignore'], detached: true })
    shell.on('error', () => {}).unref()
    this.#pipe = shell.stdin?.on('error', () => {})
  }

  /** Replaces the runs that are killed. One that has ended must be left out, because the system reuses its id. */
  watch(runs: Iterable<ProgramRun>): void {
    const groups = [...runs].flatMap(({ pid }) => (pid === undefined ? [] : -pid))
    this.#pipe?.write(`${groups.join(' ')}\n`)
  }

  [Symbol.dispose](): void {
    this.#pipe?.end()
  }
}
