import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { missing, pathOf } from '@gomq/test-support/node'
import { expect, test } from 'vitest'
import { blocksOf } from '../../support/installing/doc-blocks.js'
import { readPage } from '../../support/installing/doc-pages.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'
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

test("the guide's programs pass strict mypy, except those that import a framework", ({ skip }) => {
  skip(missing('mypy') !== undefined, missing('mypy'))
  const cwd = temporaryDirectory()
  const programs = blocksOf(readPage('docs/guides/python.md')).filter(
    ({ language, text }) => language === 'python' && !/django|sqlalchemy|session/i.test(text),
  )
  expect(programs.length).toBeGreaterThanOrEqual(5)
  for (const [i, { text }] of programs.entries())
    writeFileSync(join(cwd, /^# (\w+\.py)$/m.exec(text)?.[1] ?? `program${i}.py`), text)
  const args = ['--strict', '--follow-imports=silent', '--cache-dir=/dev/null', '.']
  const env = { ...process.env, MYPYPATH: PYTHON_PACKAGE }
  const { status, stdout, stderr } = spawnSync(pathOf('mypy')!, args, { cwd, env })
  expect(status, `${stdout}${stderr}`).toBe(0)
})
