import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { Command } from 'commander'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { type ContextSettings, writeContexts } from '../../src/connecting/context-file.js'
import { applyContext, noContext, settingsFrom } from '../../src/connecting/context-options.js'
import { addGlobalOptions } from '../../src/program/global-options.js'

afterEach(() => vi.unstubAllEnvs())

function programWith(...args: string[]): Command {
  const program = new Command().exitOverride()
  addGlobalOptions(program)
  return program.parse(args, { from: 'user' })
}

function fileWith(settings: ContextSettings): string {
  const directory = mkdtempSync(join(tmpdir(), 'gomqctl-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const file = join(directory, 'contexts.json')
  writeContexts(file, { current: 'c', byName: new Map([['c', settings]]) })
  return file
}

const EVERYTHING = [
  ...['--connect', 'a:1,gomqs://b:2', '--http', 'https://c', '--topic', 'a b', '--topic', 'c,d', '--qos', '2'],
  ...['--retain', '1', '--client-id', 'me', '--username', 'u', '--password', 'p', '--keep-alive', '0'],
  ...['--clean-session', '1', '--session-expiry', '7d', '--will-topic', 'w', '--will-message', '', '--will-qos', '0'],
  ...['--will-retain', '0', '--compression', 'deflate', '--json', '--quiet', '--context', 'c'],
]

test('the options of a context have the same effect as on the command line', () => {
  const given = programWith(...EVERYTHING)
  const settings = settingsFrom(given)
  expect(Object.keys(settings)).toHaveLength(16)
  const used = programWith('--context', 'c', '--json', '--quiet')
  applyContext(used, fileWith(settings))
  expect(used.opts()).toEqual(given.opts())
})

test('the path of a password file is stored as an absolute one, and options that were not given are not stored', () => {
  expect(settingsFrom(programWith('--password-file', 'x/y', '--no-clean-session'))).toEqual({
    'password-file': resolve('x/y'),
    'clean-session': '0',
  })
})

test.each([
  [{ nonsense: 'x' }, '"nonsense" is not an option that a context can store'],
  [{ context: 'c' }, '"context" is not an option that a context can store'],
  [{ 'no-clean-session': '' }, '"no-clean-session" is not an option'],
  [{ json: '1' }, '"json" is not an option'],
  [{ topic: 'A' }, '"topic" is not a list'],
  [{ qos: ['1'] }, '"qos" is a list'],
  [{ connect: 'a b' }, '"connect" is not valid. '],
] as [ContextSettings, string][])('a context with %j is refused', (settings, said) => {
  const refused = expect.objectContaining({ code: 'CONFIG_INVALID', message: expect.stringContaining(said) })
  expect(() => applyContext(programWith(), fileWith(settings))).toThrow(refused)
})

test('an option overrides the environment, which overrides the context in use but not one named by --context', () => {
  vi.stubEnv('GOMQ_USERNAME', 'environment')
  const file = fileWith({ username: 'context', qos: '2' })
  const usernameOf = (...args: string[]) => {
    const program = programWith(...args)
    applyContext(program, file)
    return program.getOptionValue('username')
  }
  expect(usernameOf()).toBe('environment')
  expect(usernameOf('--context', 'c')).toBe('context')
  expect(usernameOf('--context', 'c', '--username', 'option')).toBe('option')
})

test('the user name and password of a context go only to its own broker', () => {
  const file = fileWith({ connect: 'a:1', username: 'u', password: 'p', qos: '2' })
  const given = (...args: string[]) => {
    const program = programWith(...args)
    applyContext(program, file)
    const { username, password, qos } = program.opts()
    return { username, password, qos }
  }
  expect(given()).toEqual({ username: 'u', password: 'p', qos: 2 })
  expect(given('--connect', 'a:1')).toEqual({ username: 'u', password: 'p', qos: 2 })
  expect(given('--connect', 'evil:1')).toEqual({ username: undefined, password: undefined, qos: 2 })
  vi.stubEnv('GOMQ_CONNECT', 'evil:1')
  expect(given()).toEqual({ username: undefined, password: undefined, qos: 2 })
  expect(given('--context', 'c')).toEqual({ username: 'u', password: 'p', qos: 2 })
})

test('a context without a broker is used for every broker', () => {
  const program = programWith('--connect', 'a:1')
  applyContext(program, fileWith({ username: 'u' }))
  expect(program.getOptionValue('username')).toBe('u')
})

test('the error for an unknown context lists the contexts that exist', () => {
  expect(() => applyContext(programWith('--context', 'x'), fileWith({ qos: '1' }))).toThrow(
    'there is no context "x"; there are: c',
  )
  expect(noContext('x', []).message).toContain('gomqctl context add')
})
