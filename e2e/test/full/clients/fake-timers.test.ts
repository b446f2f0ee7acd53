import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { get } from 'node:http'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { startTestBroker } from '@gomq/broker/testing'
import { connect } from '@gomq/client'
import { expect, onTestFinished, test, vi } from 'vitest'
import { REQUIRES, USE_GOMQ } from '../../support/clients/fake-timers-program.js'

// The same program runs under Jest in `packed-install.test.ts`.

const IMPORTS = REQUIRES.replace(/const (.*) = require\((.*)\)/g, 'import $1 from $2')

async function stdoutOf(type: 'commonjs' | 'module', source: string): Promise<string> {
  const cwd = fileURLToPath(new URL('../../..', import.meta.url))
  return (await promisify(execFile)(process.execPath, [`--input-type=${type}`, '-e', source], { cwd })).stdout
}

test('client and test broker work under the fake timers of Vitest', async () => {
  vi.useFakeTimers({ now: new Date('2020-02-02') })
  onTestFinished(() => void vi.useRealTimers())
  const useGomq = new Function('assert', 'get', 'startTestBroker', 'connect', `return ${USE_GOMQ.trim()}`)
  await useGomq(assert, get, startTestBroker, connect)(vi.advanceTimersByTime)
})

test.each([
  ['commonjs', `${REQUIRES}\nconst { mock } = require('node:test')`],
  ['module', `${IMPORTS}\nimport { mock } from 'node:test'`],
] as const)('they work under the fake timers of node:test, in a program of the type %s', async (type, imports) => {
  const run = "mock.timers.enable()\nuseGomq((ms) => mock.timers.tick(ms)).then(() => console.log('done'))"
  expect(await stdoutOf(type, `${imports}\n${USE_GOMQ}\n${run}`)).toContain('done')
})

test('if they are loaded when the real timers are out of reach, they fail at once with advice', async () => {
  const run = 'for (const start of [startTestBroker, connect]) start().catch((error) => console.log(error.message))'
  const stdout = await stdoutOf('commonjs', `require('node:test').mock.timers.enable()\n${REQUIRES}\n${run}`)
  expect(stdout.match(/import it before the test turns on fake timers/g)).toHaveLength(2)
})
