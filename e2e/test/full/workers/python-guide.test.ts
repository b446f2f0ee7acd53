import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { blocksOf, commandsOf } from '../../support/installing/doc-blocks.js'
import { readPage } from '../../support/installing/doc-pages.js'
import { sharedBroker } from '../../support/processes/shared-broker.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'
import { skipWithoutPython, startPython, startPythonFile } from '../../support/workers/worker-process.js'

const broker = sharedBroker()

skipWithoutPython()

test("the guide's worker serves its producers, which print what their comments say", async () => {
  const guide = readPage('docs/guides/python.md').replace(/^## Django$.*?(?=^## )/ms, '')
  const blocks = blocksOf(guide.replaceAll('http://127.0.0.1:8000', broker.httpUrl))
  const cwd = temporaryDirectory()
  const [modules, programs]: [string[], string[]] = [[], []]
  for (const { text } of blocks.filter(({ language }) => language === 'python')) {
    const module = /^# (\w+)\.py$/m.exec(text)?.[1]
    if (module === undefined) programs.push(text)
    else {
      modules.push(module)
      writeFileSync(join(cwd, `${module}.py`), text)
    }
  }
  expect([modules.length, programs.length]).toEqual([3, 3])

  const [command] = commandsOf(blocks.find(({ text }) => text.startsWith('python -m gomq'))!)
  startPython(command!.text.replace('tasks', modules.join(' ')).split(' ').slice(1), { cwd })
  for (const text of programs) {
    const python = startPython(['-c', text], { cwd })
    expect(await python.exitCode, python.stderr).toBe(0)
    expect(python.stdout.trim().split('\n')).toEqual(text.match(/(?<=print.*\) {2}# ).*/g))
  }

  await using mq = await connect(broker.url)
  expect(await (await mq.queue('books').add({ text: 'one,two' }, { kind: 'split' })).result()).toBe('ONE TWO')
  expect(await mq.queue('answers').tenants({ tenant: 'ann' })).toMatchObject([
    { inWorkMax: 20, rate: { count: 5_000_000, costPerJob: 250 } },
  ])
})

test('the reference names every export, method, argument, option and field of the package', async () => {
  const python = startPythonFile(`import inspect, gomq
for module in (gomq, gomq.testing):
    for name in module.__all__:
        each = getattr(module, name)
        members = dict(inspect.getmembers(each, inspect.isfunction)) if inspect.isclass(each) else {name: each}
        calls = {key: call for key, call in members.items() if key[0] != '_' and inspect.isfunction(call)}
        print(name, *calls, *(argument for call in calls.values() for argument in inspect.signature(call).parameters))
        if inspect.isclass(each): print(*inspect.get_annotations(each))`)
  expect(await python.exitCode, python.stderr).toBe(0)
  const names = new Set(python.stdout.match(/\b(?!_|self\b)\w+/g))
  expect(names).toContain('remove_schedule')
  const code = readPage('docs/reference/python.md').match(/`[^`]+`/g)!
  const listed = new Set(code.join().match(/\w+/g))
  expect([...names].filter((name) => !listed.has(name))).toEqual([])
})
