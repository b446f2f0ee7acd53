import { spawnSync } from 'node:child_process'
import { createReadStream, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { missing } from '@gomq/test-support/node'
import { AUDITED_CALLS, SyncAudit } from '../audits/sync-audit.js'

/** Why strace cannot be used here; undefined if it can. */
export const straceMissing: string | undefined = missing('strace') ?? refusal()

/** A run of the broker under strace. Its trace is audited when it has ended. */
export class TracedRun {
  readonly #directory = mkdtempSync(join(tmpdir(), 'gomq-strace-'))
  /** The value for the `under` option of a broker process. */
  readonly command: readonly string[]

  /** @param injection  the faults that strace injects, for its option `-e` */
  constructor(injection?: string) {
    const inject = injection === undefined ? [] : ['-e', `inject=${injection}`]
    const output = ['-f', '-y', '-ttt', '-s', '1048576', '-o', this.#file]
    this.command = ['strace', ...output, '-e', `trace=${AUDITED_CALLS}`, ...inject]
  }

  /** Audits the trace. Call it when the broker has ended. */
  async audit(): Promise<SyncAudit> {
    const audit = new SyncAudit()
    for await (const line of createInterface({ input: createReadStream(this.#file) })) audit.line(line)
    return audit
  }

  [Symbol.dispose](): void {
    rmSync(this.#directory, { recursive: true, force: true })
  }

  get #file(): string {
    return join(this.#directory, 'trace')
  }
}

function refusal(): string | undefined {
  const { status, stderr } = spawnSync('strace', ['-f', '-e', 'trace=none', process.execPath, '-e', ''], {
    encoding: 'utf8',
  })
  return status === 0 ? undefined : `strace cannot trace here: ${stderr.trim().split('\n').at(-1)}`
}
