import { missing, pathOf } from '@gomq/test-support/node'
import { expect, test } from 'vitest'
import { sharedBroker } from '../../support/processes/shared-broker.js'
import { PYTHON_PACKAGE, startProgram } from '../../support/workers/worker-process.js'

const broker = sharedBroker()

// `turbo run test` installs no programs.
const PYTHONS = missing('python-oldest') ? (['python3'] as const) : (['python-oldest', 'python-newest'] as const)

test.for(PYTHONS)("the package's own tests pass on %s", async (name, { skip }) => {
  skip(missing(name) !== undefined, missing(name))
  const python = startProgram(pathOf(name)!, ['-B', '-m', 'unittest', 'discover', 'tests'], {
    cwd: PYTHON_PACKAGE,
    env: { GOMQ_URL: broker.httpUrl },
  })
  expect(await python.exitCode, python.stderr).toBe(0)
  expect(python.stderr).toMatch(/^Ran [1-9]/m)
})
