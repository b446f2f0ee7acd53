import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { missing, pathOf } from '@gomq/test-support/node'
import { beforeEach, onTestFinished } from 'vitest'
import { temporaryDirectory } from '../temporary-directory.js'

/** The folder from which `pip` installs the Python package. */
export const PYTHON_PACKAGE: string = fileURLToPath(new URL('../../../../packages/python', import.meta.url))

/** Skips the tests of this file if there is no Python. */
export function skipWithoutPython(): void {
  const why = missing('python3')
  beforeEach((context) => context.skip(why !== undefined, why))
}

/** The process of a worker. */
export interface WorkerProcess {
  readonly pid: number
  stdout: string
  stderr: string
  /** Resolves when the process and its children have ended. */
  readonly exitCode: Promise<number | null>
  kill(signal: NodeJS.Signals): void
}

interface Options {
  readonly env?: Readonly<Record<string, string>>
  readonly cwd?: string
}

/** Starts a program, which ends with the test. */
export function startProgram(file: string, args: readonly string[], { env, cwd }: Options): WorkerProcess {
  const child = spawn(file, args, { cwd, env: { ...process.env, ...env } })
  const exitCode = once(child, 'close').then(([code]) => code as number | null)
  const worker: WorkerProcess = {
    pid: child.pid!,
    stdout: '',
    stderr: '',
    exitCode,
    kill: (signal) => child.kill(signal),
  }
  for (const name of ['stdout', 'stderr'] as const) child[name].on('data', (chunk) => (worker[name] += chunk))
  onTestFinished(({ task }) => {
    child.kill('SIGKILL')
    if (task.result?.state === 'fail') console.error(`${args.at(-1)} printed:\n${worker.stdout}${worker.stderr}`)
  })
  return worker
}

/** Starts Python with the package `gomq`, and without those that are installed. */
export function startPython(args: readonly string[], options: Options = {}): WorkerProcess {
  const env = { PYTHONPATH: PYTHON_PACKAGE, PYTHONUNBUFFERED: '1', ...options.env }
  return startProgram(pathOf('python3')!, ['-S', '-B', ...args], { ...options, env })
}

/** Starts Python in the folder of `examples/python/worker.py`. */
export function startExample(httpUrls: readonly string[], ...args: string[]): WorkerProcess {
  return startPython(args, { cwd: `${PYTHON_PACKAGE}/../../examples/python`, env: { GOMQ_URLS: httpUrls.join() } })
}

/** Runs a program from a file, which its child processes can import. */
export function startPythonFile(program: string, env: Options['env'] = {}): WorkerProcess {
  const cwd = temporaryDirectory()
  writeFileSync(join(cwd, 'program.py'), program)
  return startPython(['program.py'], { cwd, env })
}
