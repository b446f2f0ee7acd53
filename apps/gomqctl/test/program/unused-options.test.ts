import { expect, test } from 'vitest'
import { against, useCleanEnvironment } from '../harness/run.js'

useCleanEnvironment()

test.each([
  ['groups purge g --topic a', '--topic'],
  ['-t a groups seek g new', '--topic'],
  ['jobs cancel --queue q --state queued -t a', '--topic'],
  ['sub -t a --retain', '--retain'],
  ['jobs add --queue q 1 --qos 2', '--qos'],
  ['clients --client-id a', '--client-id'],
  ['groups --no-clean-session', '--clean-session'],
])('%s is refused, and asks nothing', async (line, flag) => {
  const { exitCode, stderr, requests } = await against(line, [])
  expect(exitCode).not.toBe(0)
  expect(stderr).toContain(`takes no ${flag}`)
  expect(requests).toEqual([])
})

test('a topic from the environment is meant for other commands', async () => {
  process.env['GOMQ_TOPIC'] = 'a'
  expect(await against('--quiet groups discard g', [{ discarded: 2 }])).toMatchObject({ exitCode: 0, stderr: '' })
})

test('a command that uses --topic runs', async () => {
  const { stderr, requests } = await against('search x --topic a', [])
  expect(requests).not.toEqual([])
  expect(stderr).not.toContain('takes no')
})
