import { createHook } from 'node:async_hooks'
import { CommittedState, type User, type Users } from '@gomq/engine'
import { describe, expect, test } from 'vitest'
import type { Claim } from '../../../src/clients/authentication.js'
import { FailedAttempts } from '../../../src/node/users/failed-attempts.js'
import { PasswordAuthentication } from '../../../src/node/users/password-authentication.js'
import { secretOfGenerated } from '../../../src/node/users/secrets.js'

const OPEN = { isInsecure: false, isClosed: false }
const claim = (username: string, password: string, remote = '192.0.2.1:4000'): Claim => ({
  credentials: { username, password },
  remote,
})

function usersOf(secrets: Readonly<Record<string, string | null>>): Users {
  const { users } = new CommittedState()
  for (const [name, secret] of Object.entries(secrets)) put(users, name, secret)
  return users
}

function put(users: Users, name: string, secret: string | null): void {
  const user: User = { name, secret, roles: [], publish: [], subscribe: [], administer: [] }
  users.apply({ kind: 'user', user }, users.version)
}

/** Runs `work`, and counts the slow hashes that Node.js begins meanwhile. */
async function hashesDuring(work: () => Promise<unknown>): Promise<number> {
  let hashes = 0
  const hook = createHook({ init: (_, type) => void (/^(SCRYPT|PBKDF2)REQUEST$/.test(type) && hashes++) }).enable()
  await work().finally(() => hook.disable())
  return hashes
}

describe('without users', () => {
  const from = (remote: string, without = OPEN, certificateName?: string) => {
    const nobody = { credentials: null, remote, certificateName }
    return new PasswordAuthentication(without, Date.now).identify(usersOf({}), nobody)
  }

  test.each(['127.0.0.1:1', '127.0.0.2:1', '::1:1', '::ffff:127.0.0.1:1'])('%s is served', (remote) => {
    expect(from(remote)).toBe(undefined)
  })

  test.each(['192.168.1.5:1', '10.0.0.1:1', '128.0.0.1:1', 'fe80::1:1', '::ffff:10.0.0.1:1'])(
    '%s is not, unless the operator insists or it shows a certificate',
    (remote) => {
      expect(() => from(remote)).toThrow('serves its own machine only')
      expect(from(remote, { ...OPEN, isInsecure: true })).toBe(undefined)
      expect(from(remote, OPEN, 'client')).toBe(undefined)
    },
  )

  test('no client is served while the first administrator is being added', () => {
    expect(() => from('127.0.0.1:1', { isInsecure: true, isClosed: true })).toThrow('about to be made')
  })
})

test('a password is valid until it is changed, also if it is cached', async () => {
  const authentication = new PasswordAuthentication(OPEN, Date.now)
  const users = usersOf({ ann: await authentication.secretOf('correct horse') })
  for (let i = 0; i < 3; i++) expect(await authentication.identify(users, claim('ann', 'correct horse'))).toBe('ann')
  put(users, 'ann', await authentication.secretOf('battery staple'))
  await expect(authentication.identify(users, claim('ann', 'correct horse'))).rejects.toMatchObject({
    code: 'AUTH_FAILED',
  })
  expect(await authentication.identify(users, claim('ann', 'battery staple'))).toBe('ann')
})

test.each([
  [
    'PBKDF2',
    '$7$101$WdftULi4xDUott3J$yKaayfwlQspYRamn96JmQzEchMWCBjWyc60Nqplg+FKtIPu9I9u1bbHKO36Iz/HhIpiiFoyXmvvdf18PAWtu3Q==',
  ],
  [
    'SHA-512',
    '$6$UmGOrRY206aFYmw0$mQskRyMYvcUD+qhFfH6cOezi2zxp7gadC3SyEYtPBceE2RI5ioT+MlF/+DPjewaF8jYKqKZjMPXOQhsasw742g==',
  ],
])('a password of which only the hash of mosquitto_passwd is known is right: %s', async (_, hash) => {
  const authentication = new PasswordAuthentication(OPEN, Date.now)
  const users = usersOf({ bob: await authentication.secretOfMosquittoHash(hash) })
  expect(await authentication.identify(users, claim('bob', 'kurz'))).toBe('bob')
  // Neither another password nor the hash itself is accepted.
  for (const password of ['lang', hash, hash.slice(-88)])
    await expect(authentication.identify(users, claim('bob', password))).rejects.toThrow('is wrong')
  await expect(authentication.secretOfMosquittoHash(hash.slice(0, -3))).rejects.toThrow('not a mosquitto_passwd hash')
})

test('a client without a password learns that it is missing, whatever name it gives', () => {
  const authentication = new PasswordAuthentication(OPEN, Date.now)
  return Promise.all(
    ['ann', 'nobody'].map((name) =>
      expect(authentication.identify(usersOf({ ann: 'x' }), claim(name, ''))).rejects.toThrow('and no password'),
    ),
  )
})

test('many simultaneous logins with one password cost one hash', async () => {
  const authentication = new PasswordAuthentication(OPEN, Date.now)
  const users = usersOf({ ann: await authentication.secretOf('correct horse') })
  const logIn = () => authentication.identify(users, claim('ann', 'correct horse'))
  expect(await hashesDuring(() => Promise.all(Array.from({ length: 100 }, logIn)))).toBe(1)
})

test('clients that reconnect while their password is being checked do not take the place of others', async () => {
  const authentication = new PasswordAuthentication(OPEN, Date.now)
  const secret = await authentication.secretOf('correct horse')
  const users = usersOf({ ann: secret, bob: secret })
  // These are more logins than the hashing queue can hold. They are identical, so they share one check.
  const again = Array.from({ length: 300 }, () => authentication.identify(users, claim('ann', 'correct horse')))
  expect(await authentication.identify(users, claim('bob', 'correct horse'))).toBe('bob')
  expect(new Set(await Promise.all(again))).toEqual(new Set(['ann']))
})

test('a wrong name and a wrong password cost one hash each and get the same answer', async () => {
  const authentication = new PasswordAuthentication(OPEN, Date.now)
  const users = usersOf({
    ann: await authentication.secretOf('correct horse'),
    device: secretOfGenerated('x'),
    cert: null,
  })
  for (const name of ['ann', 'nobody', 'device', 'cert']) {
    const refuse = () =>
      expect(authentication.identify(users, claim(name, 'wrong'))).rejects.toMatchObject({
        message: 'the user name or the password is wrong',
      })
    expect(await hashesDuring(refuse), name).toBe(1)
  }
})

test('10,000 devices with generated passwords log in without a slow hash', async () => {
  const devices = Array.from({ length: 10_000 }, (_, i) => `device-${i}`)
  const users = usersOf(Object.fromEntries(devices.map((name) => [name, secretOfGenerated(`secret of ${name}`)])))
  const authentication = new PasswordAuthentication(OPEN, Date.now)
  const logIn = (name: string) => authentication.identify(users, claim(name, `secret of ${name}`))
  expect(await hashesDuring(async () => expect(await Promise.all(devices.map(logIn))).toEqual(devices))).toBe(0)
})

test('an address that guesses passwords is slowed down, but not known users at the same address', async () => {
  const pausesMs: number[] = []
  const failures = new FailedAttempts(undefined, async (ms) => void pausesMs.push(ms))
  const authentication = new PasswordAuthentication(OPEN, Date.now, failures)
  const users = usersOf({ ann: await authentication.secretOf('correct horse') })
  await authentication.identify(users, claim('ann', 'correct horse'))
  for (let i = 0; i < 9; i++) failures.add('192.0.2.1:1')
  const guess = (remote: string) =>
    authentication.identify(users, claim('ann', 'guess', remote))!.catch(() => undefined)
  await guess('192.0.2.1:2')
  expect(pausesMs).toEqual([])
  await guess('192.0.2.1:3')
  expect(pausesMs).toEqual([100])
  await authentication.identify(users, claim('ann', 'correct horse'))
  await guess('192.0.2.2:1')
  expect(pausesMs).toEqual([100])
})

test('a user without a password can log in only with a certificate that has its name', async () => {
  const authentication = new PasswordAuthentication(OPEN, Date.now)
  const users = usersOf({ device: null, ann: secretOfGenerated('x') })
  const showing = (certificateName?: string) =>
    authentication.identify(users, { credentials: null, certificateName, remote: '192.0.2.1:1' })
  expect(await showing('device')).toBe('device')
  for (const name of ['ann', 'nobody', undefined])
    await expect(showing(name)).rejects.toMatchObject({ code: 'AUTH_FAILED' })
  await expect(authentication.identify(users, claim('device', ''))).rejects.toMatchObject({ code: 'AUTH_FAILED' })
})
