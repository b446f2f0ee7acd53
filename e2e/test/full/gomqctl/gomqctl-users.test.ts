import { writeFileSync } from 'node:fs'
import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { CertificateAuthority } from '../../support/clients/certificates.js'
import { gomqctl } from '../../support/clients/gomqctl.js'
import type { GomqctlOptions } from '../../support/clients/gomqctl-series.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { WAIT_MS } from '../../support/until.js'

test('an operator can add users, give them permissions, and remove them', async () => {
  await using broker = await BrokerProcess.start()
  const ctl = (args: string, options: GomqctlOptions = {}) =>
    gomqctl(broker, args.split(' '), { ...options, env: { GOMQ_HTTP: broker.httpUrl, ...options.env } })
  const asAnn = { env: { GOMQ_USERNAME: 'ann', GOMQ_PASSWORD: 'correct horse' } }

  expect(await ctl('users add bob', { input: 'battery staple\n' })).toMatchObject({
    code: 64,
    stderr: expect.stringContaining('the first user must be an administrator'),
  })
  expect(await ctl('users add ann --admin', { input: 'correct horse\n' })).toMatchObject({ code: 0, stdout: '' })
  expect(await ctl('users list')).toMatchObject({ code: 77, stderr: expect.stringContaining('a user name') })
  expect(await ctl('users add ann --generate', asAnn)).toMatchObject({ code: 65 })

  expect(await ctl('roles set device --publish devices/%u/#', asAnn)).toMatchObject({ code: 0 })
  const added = await ctl('users add d7 --generate --role device', asAnn)
  expect(added).toMatchObject({ code: 0, stdout: expect.stringMatching(/^[\w-]{22}\n$/) })
  const password = added.stdout.trim()
  expect((await ctl('users list', asAnn)).stdout).toBe('ann\tpassword\t\t#\t#\t#\nd7\tgenerated\tdevice\t\t\t\n')
  const asDevice = { env: { GOMQ_USERNAME: 'd7', GOMQ_PASSWORD: password } }
  expect(await ctl('-q 1 -t devices/d7/on pub yes', asDevice)).toMatchObject({ code: 0 })
  expect(await ctl('-q 1 -t devices/d8/on pub yes', asDevice)).toMatchObject({ code: 77 })
  const refused =
    'gomqctl: the user "d7" may not publish to "devices/d8/on"; an administrator can allow it with gomqctl users\n'
  for (const words of ['yes', '--each yes no', '-n 5000 yes'])
    expect(await ctl(`-t devices/d8/on pub ${words}`, asDevice)).toMatchObject({ code: 77, stderr: refused })
  expect(await ctl('-t devices/d7/on pub yes', asDevice)).toMatchObject({ code: 0, stderr: '1 message sent\n' })

  for (const device of ['d7', 'd8']) await ctl(`-q 1 -t devices/${device}/on pub --retain 1 lit`, asAnn)
  const role = async (options: string) => JSON.parse((await ctl(`roles set device ${options} --json`, asAnn)).stdout)
  expect(await role('--administer x')).toMatchObject({ publish: ['devices/%u/#'], administer: ['x'] })
  expect(await role('--no-publish')).toMatchObject({ publish: [], administer: ['x'] })
  expect(await role('--replace --publish devices/%u/# --subscribe devices/#')).toMatchObject({ administer: [] })
  expect(await ctl('topics clear-retained devices/#', asDevice)).toMatchObject({
    code: 77,
    stderr: `gomqctl: 1 of 2 retained values are cleared\n${refused}`,
  })

  const made = await ctl('tokens add ci --user d7 --expires 90d', asAnn)
  expect(made.stderr).toContain('act as d7')
  const token = made.stdout.trim()
  const publish = () =>
    fetch(`${broker.httpUrl}/pub`, {
      method: 'POST',
      headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
      body: '{"topic":"devices/d7/on","body":"by token"}',
    })
  expect((await publish()).status).toBe(200)
  expect(await ctl('tokens revoke ci --user d7', asAnn)).toMatchObject({ code: 0 })
  expect((await publish()).status).toBe(401)

  expect(await ctl('users remove d7', asAnn)).toMatchObject({ code: 0 })
  expect(await ctl('-q 1 -t devices/d7/on pub yes', asDevice)).toMatchObject({ code: 77 })
  expect(await ctl('users remove ann', asAnn)).toMatchObject({
    code: 64,
    stderr: expect.stringContaining('nobody would be left'),
  })
})

test("gomqctl connects over TLS, and says what is wrong with a broker's certificate", async () => {
  using trusted = new CertificateAuthority('Our CA')
  using other = new CertificateAuthority('Other CA')
  const { cert, key } = trusted.issue('broker')
  await using broker = await BrokerProcess.start({ args: ['--tls-cert', cert, '--tls-key', key] })
  const ctl = (args: readonly string[], ca: string) =>
    gomqctl({ tcp: broker.url }, args, { env: { GOMQ_HTTP: broker.httpUrl, GOMQ_CA: ca } })
  expect(await ctl(['-t', 'a', '-q', '1', 'pub', 'x'], trusted.ca)).toMatchObject({ code: 0 })
  expect(await ctl(['topics'], trusted.ca)).toMatchObject({ code: 0, stdout: 'a\t\n' })
  expect(await ctl(['-t', 'a', 'bench', 'pub', '-n', '10', '--quiet'], trusted.ca)).toMatchObject({ code: 0 })
  for (const command of [['topics'], ['-t', 'a', 'pub', 'x']])
    expect(await ctl(command, other.ca)).toMatchObject({
      code: 69,
      stderr: expect.stringContaining('that "Our CA" has signed'),
    })
})

test('--admin-password-file creates the first administrator, once', async () => {
  using files = new CertificateAuthority()
  const file = `${files.directory}/password`
  writeFileSync(file, 'correct horse\n')
  const args = ['--admin-password-file', file]
  await using broker = await BrokerProcess.start({ args })
  const join = async (password: string) => {
    await using client = await connect(broker.url, { username: 'admin', password, connectTimeoutMs: WAIT_MS })
    await client.publish('a', 'b', { qos: 1 })
  }
  await join('correct horse')
  await expect(connect(broker.url)).rejects.toMatchObject({ code: 'AUTH_FAILED' })
  writeFileSync(file, 'another password\n')
  await broker.restart()
  await join('correct horse')
})
