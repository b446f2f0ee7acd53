import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { silentLog } from '../../../src/broker-log.js'
import { checkFiles } from '../../../src/node/configuration/check-files.js'
import type { Configuration } from '../../../src/node/configuration/configuration.js'
import { temporaryDirectory } from '../../harness/broker-process.js'

const roles = [{ name: 'admins', administer: ['#'] }]
const ANN = { name: 'ann', roles: ['admins', 'monitor'], passwordFile: 'password' }

async function warningsOf(content: object, options?: object): Promise<string[]> {
  const [directory, warn] = [await temporaryDirectory(), vi.fn()]
  const usersFile = join(directory, 'users.json')
  await writeFile(join(directory, 'password'), 'correct horse')
  await writeFile(usersFile, JSON.stringify(content))
  await checkFiles({ usersFile, ...options } as Configuration, { ...silentLog, warn })
  return warn.mock.calls.map((call) => JSON.stringify(call))
}

test('a file that is complete or empty gets no warning', async () => {
  for (const content of [{ roles, users: [ANN] }, {}]) expect(await warningsOf(content)).toEqual([])
})

test.for<[string, object]>([
  ['misspelt', { roles: ['admins', 'misspelt'] }],
  ['no administrator', { roles: [] }],
  ['with a password', { passwordFile: undefined, login: 'certificate' }],
  ['no passwordFile', { passwordFile: undefined }],
])('a file that would not start a new broker gets a warning: %s', async ([text, change]) => {
  expect(await warningsOf({ roles, users: [{ ...ANN, ...change }] })).toEqual([expect.stringContaining(text)])
})

test('an invalid role fails the check', async () => {
  await expect(warningsOf({ roles: [{ name: 'a/b' }] })).rejects.toMatchObject({ code: 'CONFIG_INVALID' })
})

test.for(['adminPasswordFile', 'etcdCa'])('a missing %s fails the check', async (option) => {
  await expect(warningsOf({}, { [option]: 'missing.txt' })).rejects.toThrow('missing.txt')
})
