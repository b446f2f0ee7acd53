import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { missing } from '@gomq/test-support/node'
import { temporaryDirectory } from '../temporary-directory.js'
import { startPython, type WorkerProcess } from '../workers/worker-process.js'
import type { Stage } from './stage.js'

/** The sources of a Python application. They may be indented as a whole, and know `gomq` and the queue `shop`. */
interface Application {
  readonly tasks: string
  /** The statement that runs the worker. */
  readonly work?: string
  /** A script that has imported all of `tasks`. */
  readonly caller: string
}

/**
 * Runs a worker until the caller has ended.
 * @returns the lines that each has printed
 * @throws Error  if either fails
 */
export async function runPython(
  { broker, queue, installation, context }: Stage,
  { tasks, work = 'gomq.work(shop)', caller }: Application,
): Promise<{ worker: string[]; caller: string[] }> {
  context.skip(missing('python3') !== undefined, missing('python3'))
  const cwd = temporaryDirectory()
  const shop = `gomq.connect('${broker.httpUrl}').queue('${queue('shop').name}')`
  writeFileSync(join(cwd, 'tasks.py'), `import gomq\nshop = ${shop}\n${dedent(tasks)}`)
  const start = (file: string, source: string) => {
    writeFileSync(join(cwd, file), `from tasks import *\n${source}`)
    return startPython([file], { cwd, env: { PYTHONPATH: installation.pythonPath } })
  }
  const working = start('worker.py', `if __name__ == '__main__': ${work}`)
  const calling = start('caller.py', dedent(caller))
  const [byWorker, byCaller] = await Promise.all([
    linesOf(working),
    linesOf(calling).finally(() => working.kill('SIGTERM')),
  ])
  return { worker: byWorker, caller: byCaller }
}

async function linesOf(python: WorkerProcess): Promise<string[]> {
  // A worker that is still starting has no handler for SIGTERM, and so ends without a code.
  if (await python.exitCode) throw new Error(`Python has failed: ${python.stderr.trimEnd().split('\n').at(-1)}`)
  return python.stdout.split('\n').slice(0, -1)
}

function dedent(source: string): string {
  const [indent] = /^ *(?=\S)/m.exec(source)!
  return source.replaceAll(`\n${indent}`, '\n')
}
