import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { missing, pathOf } from '@gomq/test-support/node'
import { expect, test } from 'vitest'
import { PYTHON_PACKAGE } from '../../support/workers/worker-process.js'

const TESTS = fileURLToPath(new URL('../../support/workers', import.meta.url))
const RUFF = ['--no-cache', '--config', 'pyproject.toml', '--config', 'include = ["*.py"]', '../..']

test.for([
  ['ruff', 'check', RUFF],
  ['ruff', 'format', ['--diff', ...RUFF]],
  ['mypy', '--cache-dir=/dev/null', ['gomq', 'tests/typed_tasks.py', `${TESTS}/typed_program.py`]],
] as const)('the Python package passes %s %s', ([program, first, args], { skip }) => {
  skip(missing(program) !== undefined, missing(program))
  const { status, stdout, stderr } = spawnSync(pathOf(program)!, [first, ...args], { cwd: PYTHON_PACKAGE })
  expect(status, `${stdout}${stderr}`).toBe(0)
})
