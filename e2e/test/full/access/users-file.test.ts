import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, rmSync, writeFileSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { connect } from '@gomq/client'
import { expect, test, vi } from 'vitest'
import { CertificateAuthority } from '../../support/clients/certificates.js'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { addUser } from '../../support/clients/users.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

test('users and roles from a file exist from the start, change with the file on SIGHUP, and leave other users unchanged', async () => {
  using files = new CertificateAuthority()
  const file = join(files.directory, 'users.json')
  writeFileSync(join(files.directory, 'ann.txt'), 'correct horse\n')
  writeFileSync(join(files.directory, 'device.txt'), 'battery staple\n')
  const declare = (publish: string[], ...more: object[]) =>
    writeFileSync(
      file,
      JSON.stringify({
        roles: [
          { name: 'device', publish },
          { name: 'operators', administer: ['#'] },
        ],
        users: [
          { name: 'd7', roles: ['device'], passwordFile: 'device.txt' },
          { name: 'ann', roles: ['operators'], passwordFile: 'ann.txt' },
          ...more,
        ],
      }),
    )
  declare(['devices/%u'])
  await using broker = await BrokerProcess.start({ args: ['--users-file', file] })
  await expect(connect(broker.url)).rejects.toMatchObject({ code: 'AUTH_FAILED' })
  const ann = { name: 'ann', password: 'correct horse' }
  await addUser(broker.httpUrl, { name: 'bob', password: 'added by hand' }, ann)
  await using device = await connect(broker.url, { username: 'd7', password: 'battery staple', clientId: 'c7' })
  await device.publish('devices/d7', 'on', { qos: 1 })

  declare(['other'])
  process.kill(broker.pid, 'SIGHUP')
  await vi.waitFor(
    () => expect(device.publish('devices/d7', 'on', { qos: 1 })).rejects.toMatchObject({ code: 'NOT_AUTHORIZED' }),
    60_000,
  )
  await using _bob = await connect(broker.url, { username: 'bob', password: 'added by hand' })
  writeFileSync(file, '{')
  process.kill(broker.pid, 'SIGHUP')
  await expect.poll(() => broker.stderr).toContain('cannot be applied; nothing was changed')
  declare(['third'], { name: 'new' })
  process.kill(broker.pid, 'SIGHUP')
  await expect.poll(() => broker.stderr).toContain('changes before the error stay')
  await device.publish('third', 'on', { qos: 1 })

  const lines = broker.stderr
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as Record<string, unknown>)
  const audit = (kind: string) => lines.filter((line) => line['audit'] === kind)
  expect(audit('connected')).toContainEqual(expect.objectContaining({ user: 'd7', clientId: 'c7' }))
  expect(audit('refused')).toContainEqual(expect.objectContaining({ code: 'AUTH_FAILED' }))
  expect(audit('refused')).toContainEqual(expect.objectContaining({ user: 'd7', code: 'NOT_AUTHORIZED' }))
  expect(audit('changed')).toContainEqual(
    expect.objectContaining({ user: 'ann', request: 'POST /v1/users', name: 'bob' }),
  )
  for (const secret of ['correct horse', 'battery staple', 'added by hand']) expect(broker.stderr).not.toContain(secret)
})

test('a SIGHUP during the start does not end the broker, and the users file is read again afterwards', async () => {
  using files = new CertificateAuthority()
  const file = join(files.directory, 'users.json')
  // The start waits while it reads from a named pipe.
  execFileSync('mkfifo', [file])
  await using broker = BrokerProcess.prepare({ args: ['--users-file', file] })
  const starting = broker.restart()
  const pipe = await open(file, 'w')
  rmSync(file)
  writeFileSync(file, JSON.stringify({ roles: [{ name: 'first' }] }))
  process.kill(broker.pid, 'SIGHUP')
  await pipe.writeFile('{}')
  await pipe.close()
  await starting
  await expect.poll(() => broker.stderr).toContain('users and roles are as --users-file says')
})

test('SIGHUP does not end a broker whose only file is that of --jwt-keys', async () => {
  using files = new CertificateAuthority()
  const file = join(files.directory, 'keys.json')
  writeFileSync(file, '{ "keys": [] }')
  await using broker = await BrokerProcess.start({ args: ['--jwt-keys', file] })
  writeFileSync(file, '{')
  process.kill(broker.pid, 'SIGHUP')
  await expect.poll(() => broker.stderr).toContain('those from before stay in use')
})

function declareAdministrators(directory: string, ...names: string[]): string[] {
  const users = names.map((name) => ({ name, administer: ['#'], passwordFile: 'password' }))
  writeFileSync(join(directory, 'password'), 'correct horse')
  writeFileSync(join(directory, 'users.json'), JSON.stringify({ users }))
  return ['--users-file', join(directory, 'users.json')]
}

test('a user who was deleted from the file is locked after a restart, and gets no new password or token', async () => {
  using files = new CertificateAuthority()
  const start = (...names: string[]) =>
    BrokerProcess.start({
      dataDirectory: join(files.directory, 'data'),
      args: declareAdministrators(files.directory, ...names),
    })
  const env = { GOMQ_USERNAME: 'ann', GOMQ_PASSWORD: 'correct horse' }
  await using first = await start('ann', 'leaver')
  expect(await gomqctl(first, ['users', 'add', 'by-command', '--generate'], { env })).toMatchObject({ code: 0 })
  await first.stop()
  await using broker = await start('ann')
  const { stdout } = await gomqctl(broker, ['users', 'list'], { env })
  expect(stdout.match(/^\S+(?=\s+locked)/gm)).toEqual(['leaver'])
  const logIn = (password: string) => connect(broker.url, { username: 'leaver', password })
  await expect(logIn('correct horse')).rejects.toThrow('the user "leaver" is locked')
  await expect(logIn('a wrong one')).rejects.toThrow('the user name or the password is wrong')
  for (const line of ['users passwd leaver --generate', 'tokens add new --user leaver'])
    expect(await gomqctl(broker, line.split(' '), { env })).toMatchObject({
      stdout: '',
      stderr: expect.stringContaining('is locked'),
    })
})

test.for<[string, string[], number, string]>([
  ['ann', [], 0, 'the configuration is valid'],
  ['a/b', [], 78, 'cannot be the name of a user'],
  ['ann', ['--tls-cert', 'missing.pem', '--tls-key', 'missing.key'], 78, 'missing.'],
])('--check with the user %s and %j exits with %i, and starts nothing', ([name, more, code, text]) => {
  using files = new CertificateAuthority()
  const [program, data] = [
    new URL('../../../../apps/broker/bin/gomq.js', import.meta.url),
    join(files.directory, 'data'),
  ]
  const args = ['--check', '--data-dir', data, ...declareAdministrators(files.directory, name), ...more]
  const { status, stdout, stderr } = spawnSync(process.execPath, [fileURLToPath(program), ...args], {
    encoding: 'utf8',
  })
  expect([status, stdout + stderr, existsSync(data)]).toEqual([code, expect.stringContaining(text), false])
})
