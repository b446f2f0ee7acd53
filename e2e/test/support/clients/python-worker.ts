import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { missing, pathOf } from '@gomq/test-support/node'
import { beforeEach, onTestFinished } from 'vitest'

const FOLDER = fileURLToPath(new URL('../../../../examples/python', import.meta.url))

/** Skips the tests of this file if there is no Python. */
export function skipWithoutPython(): void {
  const why = missing('python3')
  beforeEach((context) => context.skip(why !== undefined, why))
}

/** A process of Python. */
export interface PythonWorker {
  stdout: string
  stderr: string
  readonly exitCode: Promise<number | null>
  /** Sends SIGTERM. */
  terminate(): void
}

/** Starts Python in the folder of the example, without packages that are installed. It ends with the test. */
export function startPython(urls: readonly string[], ...args: string[]): PythonWorker {
  const env = { ...process.env, GOMQ_URLS: urls.join(','), no_proxy: '*' }
  const child = spawn(pathOf('python3')!, ['-S', '-B', '-u', ...args], { cwd: FOLDER, env })
  onTestFinished(() => void child.kill('SIGKILL'))
  const exitCode = once(child, 'close').then(([code]) => code as number | null)
  const worker = { stdout: '', stderr: '', exitCode, terminate: () => void child.kill('SIGTERM') }
  for (const name of ['stdout', 'stderr'] as const) child[name].on('data', (chunk) => (worker[name] += chunk))
  return worker
}
