import { expect, test } from 'vitest'
import { against, useCleanEnvironment } from '../harness/run.js'

useCleanEnvironment()

test.each(['groups purge g --topic a', '-t a groups discard g'])('%s is refused, and asks nothing', async (line) => {
  const { exitCode, stderr, requests } = await against(line, [])
  expect(exitCode).not.toBe(0)
  expect(stderr).toContain('takes no --topic')
  expect(requests).toEqual([])
})

test('another command that ignores --topic warns, also with --quiet, and runs', async () => {
  expect(await against('--quiet groups redrive g --topic a', [{ redriven: 2 }])).toMatchObject({
    exitCode: 0,
    stderr: 'gomqctl: groups redrive ignores --topic, and runs as it would without it\n',
  })
})

test('a topic from the environment is meant for other commands', async () => {
  process.env['GOMQ_TOPIC'] = 'a'
  expect(await against('--quiet groups discard g', [{ discarded: 2 }])).toMatchObject({ exitCode: 0, stderr: '' })
})

test('a command that uses --topic does not warn', async () => {
  const { stderr, requests } = await against('search x --topic a', [])
  expect(requests).not.toEqual([])
  expect(stderr).not.toContain('ignores')
})
