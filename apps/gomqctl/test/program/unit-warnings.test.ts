import { expect, test } from 'vitest'
import { descendantsOf } from '../../src/program/command-tree.js'
import { buildProgram } from '../../src/program/program.js'
import { unitWarningsOf } from '../../src/program/unit-warnings.js'
import { against, useCleanEnvironment } from '../harness/run.js'

useCleanEnvironment()

test('each option that takes a time without its unit has a warning for that', () => {
  const program = buildProgram()
  const warned: string[] = []
  for (const command of [program, ...descendantsOf(program)])
    for (const { parseArg, long } of command.options) {
      const parsed = (text: string) => {
        try {
          return parseArg?.(text, undefined)
        } catch {
          return undefined
        }
      }
      if (typeof parsed('7s') !== 'number' || parsed('7') === undefined) continue
      expect(unitWarningsOf(command)).toEqual([`${long} 7 has no unit, and counts as seconds (write 7s, 7m, 7h or 7d)`])
      parsed('7s')
      expect(unitWarningsOf(command)).toEqual([])
      warned.push(long!)
    }
  expect(warned).toEqual(expect.arrayContaining(['--keep-acked', '--max-age', '--ttl', '--every', '--timeout']))
})

test('the warning is printed once, also with --quiet, and the command runs', async () => {
  const policy = await against('--quiet policy set jobs --keep-acked 7', [{ filter: 'jobs', keepAckedMs: 7000 }])
  expect(policy.exitCode).toBe(0)
  expect(policy.stderr).toMatch(/^gomqctl: --keep-acked 7 has no unit.*older than 7 seconds.*\n$/)
  const schedule = await against('--quiet schedules set beat jobs --every 7', [{ version: 0, nextRunAt: null }])
  expect(schedule.exitCode).toBe(0)
  expect(schedule.stderr).toMatch(/^gomqctl: --every 7 has no unit.*\n$/)
})
