import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { change, type Feature, type Scenario } from '../scenario.js'
import type { Stage } from '../stage.js'
import { leaves } from '../steps.js'

const PROGRAM = 'python3'

/** The Python package. Each row is a function of `bench/python/features.py`, and includes the start of Python. */
export const PYTHON: Scenario = {
  name: 'Python program',
  size: 10_000,
  missing: () => (spawnSync(PROGRAM, ['--version']).status === 0 ? undefined : `${PROGRAM} is not installed`),
  features: [
    change('Python', 'add_all', python('add_all'), leaves('queued')),
    change('Python', 'run a handler', python('work'), leaves('done')),
    change('Python', 'enqueue a task from 8 threads', python('enqueue'), { prepare: removeDone, ...leaves('queued') }),
    change('Python', 'run a task', python('work_tasks'), leaves('done')),
    change('Python', 'enqueue a task from asyncio', python('enqueue_async'), {
      prepare: removeDone,
      ...leaves('queued'),
    }),
  ],
}

function python(name: string): Feature['run'] {
  const pathOf = (path: string) => fileURLToPath(new URL(`../../../../${path}`, import.meta.url))
  const env = { ...process.env, PYTHONPATH: pathOf('../packages/python') }
  return (stage) => {
    const args = [name, stage.broker.addresses.http, stage.name, `${stage.size}`]
    return stage.execute(PROGRAM, ['-B', pathOf('python/features.py'), ...args], '', env)
  }
}

function removeDone({ queue }: Stage): Promise<number> {
  return queue.remove({ states: ['done'] })
}
