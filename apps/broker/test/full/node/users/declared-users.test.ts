import { rename, rm, symlink, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { ANONYMOUS, type UserChange } from '@gomq/engine'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { silentLog } from '../../../../src/broker-log.js'
import type { Authentication } from '../../../../src/clients/authentication.js'
import type { BrokerProcess } from '../../../../src/node/broker-process.js'
import { DeclaredUsers } from '../../../../src/node/users/declared-users.js'
import { isPassword, secretOfGenerated, secretOfPassword } from '../../../../src/node/users/secrets.js'
import { startBroker, temporaryDirectory } from '../../../harness/broker-process.js'
import { openBroker } from '../../../harness/memory-broker.js'

const ANN = { name: 'ann', administer: ['#'], passwordFile: 'ann.txt' }

/**
 * Starts a broker with a file of users. `content` is the file's text or bytes, or an object that is written as JSON.
 */
async function startWith(content: unknown): Promise<BrokerProcess> {
  const directory = await temporaryDirectory()
  const file = join(directory, 'users.json')
  await writeFile(join(directory, 'ann.txt'), 'correct horse\r\n')
  await writeFile(file, typeof content === 'string' || Buffer.isBuffer(content) ? content : JSON.stringify(content))
  return startBroker(['--users-file', file])
}

async function statusOf(broker: BrokerProcess): Promise<number> {
  return (await fetch(`http://127.0.0.1:${broker.http!.port}/v1/topics`)).status
}

test('with users in the file, clients need a user', async () => {
  expect(await statusOf(await startWith({ users: [ANN] }))).toBe(401)
})

test('without users in the file, the broker serves only its own machine, as without a file', async () => {
  expect(await statusOf(await startWith({}))).toBe(200)
  expect(await statusOf(await startWith({ roles: [{ name: 'device', publish: ['a'] }], users: [] }))).toBe(200)
})

test('the file can be read as any editor saves it', async () => {
  const text = JSON.stringify({ users: [ANN] }, undefined, 2).replaceAll('\n', '\r\n')
  for (const bytes of [Buffer.from(`\ufeff${text}`), Buffer.from(`\ufeff${text}`, 'utf16le')])
    expect(await statusOf(await startWith(bytes))).toBe(401)
})

test('a file that is read again while the one before is being applied is applied, too', async () => {
  const directory = await temporaryDirectory()
  const file = join(directory, 'users.json')
  await writeFile(join(directory, 'ann.txt'), 'correct horse')
  await writeFile(file, '{}')
  const broker = await openBroker()
  // The broker hashes a password in the middle of applying a file. The second SIGHUP comes at that moment.
  const secretOf = vi.fn(async (password: string) => {
    await writeFile(file, JSON.stringify({ users: [ANN], roles: [{ name: 'late' }] }))
    await declared.renew()
    return secretOfGenerated(password)
  })
  const authentication = { secretOf } as unknown as Authentication
  const declared: DeclaredUsers = await DeclaredUsers.start({
    file,
    isAlone: true,
    broker,
    authentication,
    log: silentLog,
  })
  onTestFinished(() => declared.close())
  await writeFile(file, JSON.stringify({ users: [ANN] }))
  await declared.renew()
  expect(secretOf).toHaveBeenCalled()
  await expect.poll(() => broker.users!.role('late')).toBeDefined()
})

describe('a user who is deleted from the file', () => {
  const BOB = { name: 'bob', login: 'certificate' }

  /** A broker, and a function that applies a file to it and resolves to the names of the locked users. */
  async function scene() {
    const directory = await temporaryDirectory()
    const file = join(directory, 'users.json')
    await writeFile(join(directory, 'ann.txt'), 'correct horse')
    const broker = await openBroker()
    const authentication = { secretOf: secretOfGenerated } as unknown as Authentication
    const lockedBy = async (...users: object[]) => {
      await writeFile(file, JSON.stringify({ users }))
      await DeclaredUsers.start({ file, isAlone: true, broker, authentication, log: silentLog }).then(
        (declared) => declared.close(),
        (error) => expect(error.message).toContain('"mistake" is new'),
      )
      return [...broker.users!.values()].map(({ name }) => name).filter((name) => broker.users!.isLocked(name))
    }
    const change = (wanted: UserChange) => broker.command(({ users }, nowMs) => users.change(wanted, nowMs))
    return { broker, lockedBy, change }
  }

  test('is locked until the file has it again, even if it is the last administrator', async () => {
    const { lockedBy } = await scene()
    expect(await lockedBy(BOB, ANN)).toEqual([])
    expect(await lockedBy(ANN)).toEqual(['bob'])
    expect(await lockedBy({ ...BOB, publish: ['a'] })).toEqual(['ann'])
    expect(await lockedBy(BOB, ANN)).toEqual([])
  })

  test('is locked although this file, and the one that added it, have a mistake', async () => {
    const { lockedBy } = await scene()
    expect(await lockedBy(ANN, BOB, { name: 'mistake' })).toEqual([])
    expect(await lockedBy(ANN, { name: 'mistake' })).toEqual(['bob'])
  })

  test('does not count as the administrator who must be left', async () => {
    const { lockedBy, change } = await scene()
    await lockedBy(ANN, { ...ANN, name: 'leaver' })
    await lockedBy(ANN)
    await expect(change({ kind: 'removeUser', name: 'ann' })).rejects.toThrow('nobody would be left')
  })

  test('is not locked when a command has removed it and added it again', async () => {
    const { lockedBy, change } = await scene()
    await lockedBy(ANN, BOB)
    await lockedBy(ANN)
    await change({ kind: 'removeUser', name: 'bob' })
    await change({ kind: 'addUser', user: { ...ANONYMOUS, name: 'bob', secret: null } })
    expect(await lockedBy(ANN)).toEqual([])
  })

  test('may be `anonymous`, and then clients need a login', async () => {
    const { broker, lockedBy, change } = await scene()
    await lockedBy(ANN)
    await change({ kind: 'addUser', user: ANONYMOUS })
    await lockedBy(ANN, { name: 'anonymous', publish: ['a'] })
    expect(broker.users!.admitsAnonymous).toBe(true)
    await lockedBy(ANN)
    expect(broker.users!.admitsAnonymous).toBe(false)
  })
})

describe('each broker of a cluster has its own copy of the file', () => {
  const ROOT = { name: 'root', administer: ['#'], passwordFile: 'root.txt' }
  const BOB = { name: 'bob', login: 'certificate' }
  const OLD = { users: [ROOT, BOB], roles: [{ name: 'staff', publish: ['payroll'] }] }
  const NEW = { users: [ROOT], roles: [{ name: 'staff' }] }

  /** The times of files come from a coarse clock. */
  const later = () => delay(15)

  /** One log, and the folders of two brokers. Both have {@link OLD}, and `a` has applied it. */
  async function scene({ isAlone = false } = {}) {
    const broker = await openBroker()
    const authentication = { secretOf: secretOfPassword } as unknown as Authentication
    const log = { ...silentLog, info: vi.fn(), warn: vi.fn() }
    const lead = async (file: string) => {
      const declared = await DeclaredUsers.start({ file, isAlone, broker, authentication, log })
      declared.close()
      return declared
    }
    const member = async () => {
      const directory = await temporaryDirectory()
      const file = join(directory, 'users.json')
      const write = async (name: string, content: string | object) => {
        await later()
        await writeFile(join(directory, name), typeof content === 'string' ? content : JSON.stringify(content))
      }
      await write('root.txt', 'old password')
      await write('users.json', OLD)
      return { file, write, lead: () => lead(file) }
    }
    const [b, a] = [await member(), await member()]
    await a.lead()
    const users = broker.users!
    const access = () => ({ isLocked: users.isLocked('bob'), staff: users.role('staff')!.publish })
    const hasPassword = (password: string) => isPassword(password, users.get('root')!.secret!)
    return { a, b, broker, log, access, hasPassword, lead }
  }

  const [GIVEN, TAKEN] = [
    { isLocked: false, staff: ['payroll'] },
    { isLocked: true, staff: [] },
  ]

  test('an older copy brings back no user and no permission, until it is written again', async () => {
    const { a, b, log, access } = await scene()
    await a.write('users.json', NEW)
    await a.lead()
    // A new password does not make the users file new.
    await b.write('root.txt', 'new password')
    await (await b.lead()).renew()
    expect(access()).toEqual(TAKEN)
    expect(log.warn.mock.calls.map(([, text]) => text)).toEqual(
      Array(2).fill(expect.stringContaining('--users-file is not applied')),
    )

    await b.write('users.json', OLD)
    await b.lead()
    expect(access()).toEqual(GIVEN)
    expect(log.info).toHaveBeenCalledWith({ count: 1, users: ['bob'] }, expect.stringContaining('are unlocked'))
    await a.lead()
    expect(access()).toEqual(GIVEN)
  })

  test('an older copy does not undo a file that a mistake has stopped halfway', async () => {
    const { a, b, access } = await scene()
    await a.write('users.json', { ...NEW, users: [ROOT, { name: 'mistake' }] })
    await expect(a.lead()).rejects.toThrow('"mistake" is new')
    await b.lead()
    expect(access()).toEqual(TAKEN)
  })

  test('an older copy with the same content is no reason to warn', async () => {
    const { b, log } = await scene()
    await b.lead()
    expect(log.warn).not.toHaveBeenCalled()
    expect(log.info).not.toHaveBeenCalledWith(expect.anything(), expect.stringContaining('locked'))
  })

  test('an older password file brings back no password, and the rest of a newer users file is applied', async () => {
    const { a, b, log, access, hasPassword } = await scene()
    // It is newer than the file of the first password, and older than that of the second.
    await b.write('root.txt', 'old password')
    await a.write('root.txt', 'new password')
    await a.lead()
    await b.write('users.json', NEW)
    await b.lead()
    expect([await hasPassword('new password'), access()]).toEqual([true, TAKEN])
    expect(log.warn).toHaveBeenCalledExactlyOnceWith(
      expect.objectContaining({ user: 'root' }),
      expect.stringContaining('a password file is not applied'),
    )
  })

  test('a newer users file may name another password file, however old that is', async () => {
    const { a, hasPassword } = await scene()
    await a.write('prepared.txt', 'prepared password')
    await a.write('root.txt', 'new password')
    await a.lead()
    await a.write('users.json', { users: [{ ...ROOT, passwordFile: 'prepared.txt' }] })
    await a.lead()
    expect(await hasPassword('prepared password')).toBe(true)
  })

  test('a file that is moved back unlocks at the next start', async () => {
    const { a, access } = await scene()
    await rename(a.file, `${a.file}.good`)
    await a.write('users.json', NEW)
    await a.lead()
    await later()
    await rename(`${a.file}.good`, a.file)
    await a.lead()
    expect(access()).toEqual(GIVEN)
  })

  test('a link to a folder may be switched back and forth, also across a start', async () => {
    const { a, b, access, lead } = await scene()
    await a.write('users.json', NEW)
    const current = join(await temporaryDirectory(), 'current')
    for (const [release, expected] of [
      [a, TAKEN],
      [b, GIVEN],
      [a, TAKEN],
    ] as const) {
      await later()
      await rm(current, { force: true })
      await symlink(dirname(release.file), current)
      await lead(join(current, 'users.json'))
      await lead(join(current, 'users.json'))
      expect(access()).toEqual(expected)
    }
  })

  test('an older password file does not undo a password that a command has set before its file', async () => {
    const { a, b, broker, hasPassword } = await scene()
    await b.write('root.txt', 'old password')
    const change = {
      kind: 'changeUser',
      name: 'root',
      fields: { secret: await secretOfPassword('new password') },
    } as const
    await broker.command(({ users }, nowMs) => users.change(change, nowMs))
    await a.write('root.txt', 'new password')
    await a.lead()
    await b.lead()
    expect(await hasPassword('new password')).toBe(true)
  })

  test('a single broker applies a file of any age', async () => {
    const { a, b, access, hasPassword } = await scene({ isAlone: true })
    await a.write('users.json', NEW)
    await a.write('root.txt', 'new password')
    await a.lead()
    await b.lead()
    expect([await hasPassword('old password'), access()]).toEqual([true, GIVEN])
  })
})

describe('the start is refused, and the error names the mistake', () => {
  test.each([
    ['', 'it is empty'],
    [Buffer.from('{ "users": [{ "name": "J\u00fcrgen" }] }', 'latin1'), 'is not UTF-8 in line 1'],
    [{ users: [{ ...ANN, passwordFile: 'none.txt' }] }, 'none.txt cannot be read (ENOENT'],
    [{ users: [{ ...ANN, passwordFile: '.' }] }, 'cannot be read (EISDIR'],
    [
      JSON.stringify({ users: [{ ...ANN, passwordFile: 'users.json' }] }, undefined, 2),
      'lines; a password is a single one',
    ],
    ['{ "users": [], }', 'users.json is not valid JSON in line 1, column 16: a name in " is expected here'],
    [[ANN], 'holds no object; write { "roles": [], "users": [] }'],
    [{ Users: [] }, 'holds "Users"; it may hold "roles" and "users"'],
    [{ users: { ann: {} } }, 'has no list in "users"'],
    [{ users: [ANN, { name: 'd7', role: 'device' }] }, 'the user "d7": the field "role" is unknown'],
    [{ users: [ANN, { roles: [] }] }, 'user 2: the field name is missing'],
    [{ users: [ANN, { ...ANN, administer: [] }] }, 'the user "ann": it is declared twice'],
    [{ roles: [{ name: 'a', publish: ['#/a'] }] }, 'the role "a": topic filter'],
    [{ users: [ANN, { name: 'd7', login: 'certificate', roles: ['Device'] }] }, '"d7": there is no role "Device"'],
    [{ users: [ANN, { name: 'd7' }] }, 'the user "d7" is new, and needs a "passwordFile"'],
    [
      { users: [{ ...ANN, administer: [] }] },
      'the user "ann": the first user must be an administrator with a password',
    ],
  ])('%j', async (content, message) => {
    await expect(startWith(content)).rejects.toMatchObject({
      code: 'CONFIG_INVALID',
      message: expect.stringContaining(message),
    })
  })

  test('the error never repeats a password in a wrong field', async () => {
    const user = { name: 'ann', administer: ['#'], password: 'correct horse' }
    const refusals = [{ users: [user] }, { users: 'correct horse' }, '{ "users": [{ "password": "correct horse }] }']
    for (const content of refusals) await expect(startWith(content)).rejects.not.toThrow('correct horse')
  })
})
