import { cpSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { pathOf } from '@gomq/test-support/node'
import { expect, test } from 'vitest'
import { blocksOf, commandsOf } from '../../support/installing/doc-blocks.js'
import { readPage } from '../../support/installing/doc-pages.js'
import { finish } from '../../support/installing/packed-project.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'
import { PYTHON_PACKAGE } from '../../support/workers/worker-process.js'

const ROOT = join(PYTHON_PACKAGE, '../..')

test("the guide's command installs the typed Python package from the files that npm packs", async () => {
  const project = temporaryDirectory()
  const packing = await finish('npm', ['pack', '--dry-run', '--json', '--ignore-scripts'], ROOT)
  const paths = packing.stdout.match(/(?<="path": ")packages\/python\/[^"]+/g) ?? []
  for (const path of paths) cpSync(join(ROOT, path), join(project, 'node_modules/gomq', path))
  const [command] = commandsOf(blocksOf(readPage('docs/guides/python.md'))[0]!)
  const [, ...args] = command!.text.trim().split(' ')
  const env = { ...process.env, PYTHONPATH: 'site' }
  const run = (...given: string[]) => finish(pathOf('pip')!, given, project, '', env)
  expect(await run('-m', 'pip', ...args, '--target', 'site')).toMatchObject({ code: 0 })
  const program = "import gomq._worker, importlib.resources as r; print(r.files('gomq').joinpath('py.typed').is_file())"
  expect(await run('-c', program)).toMatchObject({ code: 0, stdout: 'True\n' })
  const files = await run('-c', "import importlib.metadata as m; print(*m.files('gomq'))")
  expect(files.stdout).toMatch(/dist-info\/\S*LICENSE/)
  expect(files.stdout).toContain('gomq/django/management/commands/gomq_worker.py')
})

test('the two wheels give a broker, and the fixture of pytest', async () => {
  const project = temporaryDirectory()
  const env = { ...process.env, PYTHONPATH: 'site' }
  const run = (...given: string[]) => finish(pathOf('pip')!, given, project, '', env)
  const building = [join(ROOT, 'tools/wheels.mjs'), '.', pathOf('pip')!]
  expect(await finish(process.execPath, building, project)).toMatchObject({ code: 0 })
  const wheels = readdirSync(project)
  expect(await run('-m', 'pip', 'install', '--no-index', '--target', 'site', ...wheels)).toMatchObject({ code: 0 })
  const program = `import gomq, gomq._broker, importlib.metadata as m
with gomq._broker.temporary_broker('data') as url: print(gomq.connect(url).queue('q').add(1).status().state)
print(*(each.value for each in m.distribution('gomq').entry_points.select(group='pytest11')))`
  expect(await run('-c', program)).toMatchObject({ code: 0, stdout: 'queued\ngomq._pytest_plugin\n' })
})
