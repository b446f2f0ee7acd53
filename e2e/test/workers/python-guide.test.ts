import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { blocksOf } from '../support/installing/doc-blocks.js'
import { readPage } from '../support/installing/doc-pages.js'
import { sharedBroker } from '../support/processes/shared-broker.js'
import { skipWithoutPython, startPythonFile } from '../support/workers/worker-process.js'

const broker = sharedBroker()

skipWithoutPython()

test("the guide's workers serve its producers, which print what their comments say", async () => {
  const programs = blocksOf(readPage('docs/guides/python.md')).filter(({ language }) => language === 'python')
  expect(programs).toHaveLength(8)
  for (const { text } of programs) {
    const python = startPythonFile(text.replace('http://127.0.0.1:8000', broker.httpUrl))
    if (text.includes('.work(')) continue
    expect(await python.exitCode, python.stderr).toBe(0)
    expect(python.stdout.trim().split(/ *\n/)).toEqual(text.match(/(?<=\) {2}# ).*/g))
  }

  // The server of the guide on output adds such a job.
  await using mq = await connect(broker.url)
  const job = await mq.queue('answers').add({ user: 'ann' })
  const chunks: unknown[] = []
  for await (const item of job.output()) if (item.type === 'chunk') chunks.push(item.value)
  expect(chunks).toEqual(['An ', 'answer '])
  expect((await admin(mq).groups.get('$queues/answers')).rate).toMatchObject({ count: 5_000_000, costPerJob: 250 })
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
