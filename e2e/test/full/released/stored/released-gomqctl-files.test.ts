import { readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { describe, expect, test } from 'vitest'
import { isSince } from '../../../../releases/versions.js'
import { gomqctl, gomqctlProcess } from '../../../support/clients/gomqctl.js'
import { addUser, connectOptionsOf, ROOT } from '../../../support/clients/users.js'
import { BrokerProcess } from '../../../support/processes/broker-process.js'
import { HostedBroker } from '../../../support/released/hosted-broker.js'
import { EVERYTHING_ARGS } from '../../../support/released/one-of-everything.js'
import { isMissing, pack, Release, unpacked } from '../../../support/released/release.js'
import { expectShop, type LeftShop, leaveShop } from '../../../support/released/shop-uses.js'
import { sideBySide } from '../../../support/released/side-by-side.js'
import { gomqctlSoonAfter, NO_BROKER } from '../../../support/released/soon-after.js'
import { releasesWith } from '../../../support/released/stored-files.js'
import { temporaryDirectory } from '../../../support/temporary-directory.js'

const EXPORT = 'export.jsonl'

/** The options of two contexts, in the form in which every release takes them. */
const CONTEXTS = {
  shop: { username: ROOT.name, password: ROOT.password, topic: 'orders', qos: '1', retain: '1' },
  other: {
    ...{ connect: 'a.example:9000,b.example:9000', http: 'a.example:8000', topic: 'a/#', 'client-id': 'me' },
    ...{ username: 'bill', 'password-file': '/etc/gomq/password', 'keep-alive': '30', 'clean-session': '0' },
    ...{ 'session-expiry': '12h', compression: 'deflate' },
    ...{ 'will-topic': 'wills/me', 'will-message': 'gone', 'will-qos': '2', 'will-retain': '1' },
  },
}

/** Runs a command of the release's gomqctl. */
async function runOf(release: Release, args: readonly string[], options: object): Promise<string> {
  const { code, stdout, stderr } = await gomqctlProcess(NO_BROKER, args, { main: release.gomqctl, ...options })
  expect(code, stderr).toBe(0)
  return stdout
}

async function writeBackupsAndExport(version: string): Promise<void> {
  using release = new Release(version)
  const [cwd, backups, exported] = [temporaryDirectory(), temporaryDirectory(), temporaryDirectory()]
  const log = (...args: string[]) => runOf(release, ['log', ...args], { cwd })
  await using broker = await BrokerProcess.start({
    ...{ main: release.broker, dataDirectory: join(cwd, 'data') },
    args: EVERYTHING_ARGS,
  })
  const mq = await (await release.client()).connect(broker.url)
  const hasSeries = isSince(version, '0.3.0')
  await mq.publish('padding', '.'.repeat(70_000), { qos: 1 })
  await mq.publish('padding', '.', { qos: 1 })
  if (hasSeries) await log('backup', 'data', join(backups, 'series'), '--keep', '2')
  const left = await leaveShop(version, mq)
  await mq.close()
  await log('backup', 'data', join(backups, 'single'))
  if (hasSeries) await log('backup', 'data', join(backups, 'series'), '--keep', '2')
  pack(version, 'backup', backups, left)
  if (!hasSeries) return
  await broker.stop()
  writeFileSync(join(exported, EXPORT), await log('export', 'data'))
  pack(version, 'export', exported, left)
}

async function writeContexts(version: string): Promise<void> {
  using release = new Release(version)
  const env = { XDG_CONFIG_HOME: temporaryDirectory() }
  for (const [name, options] of Object.entries(CONTEXTS)) {
    const flags = Object.entries(options).flatMap(([option, value]) => [`--${option}`, value])
    await runOf(release, ['context', 'add', name, ...flags], { env })
  }
  await runOf(release, ['context', 'use', 'shop'], { env })
  pack(version, 'contexts', env.XDG_CONFIG_HOME, {})
}

describe.each(releasesWith('backup'))('the backups of release %s', (version) => {
  if (isMissing(version, 'backup')) test('are written, with an export', () => writeBackupsAndExport(version))

  test('are verified and restored by this version', async () => {
    const { folder, left } = unpacked<LeftShop>(version, 'backup')
    const restore = async (backup: string) => {
      const dataDirectory = temporaryDirectory()
      expect(await gomqctl(NO_BROKER, ['log', 'verify', backup])).toMatchObject({ code: 0 })
      expect(await gomqctlSoonAfter(left, ['log', 'restore', backup, dataDirectory])).toMatchObject({ code: 0 })
      await using broker = await HostedBroker.start(dataDirectory, left)
      await expectShop(broker, left, isSince(version, '0.3.0'))
    }
    const restoreSeries = async (series: string) => {
      const names = readdirSync(series).sort()
      const { stdout } = await gomqctl(NO_BROKER, ['log', 'backups', series])
      expect(names.filter((name) => stdout.includes(name))).toHaveLength(2)
      // It shares segments with the one before it.
      await restore(join(series, names[1]!))
    }
    await sideBySide({
      'the single backup': restore(join(folder, 'single')),
      ...(isSince(version, '0.3.0') && { 'the series': restoreSeries(join(folder, 'series')) }),
    })
  })
})

test.each(releasesWith('export'))('an export of release %s is imported by this version', async (version) => {
  const { folder, left } = unpacked<LeftShop>(version, 'export')
  await using broker = await HostedBroker.start(temporaryDirectory(), left)
  const { code, stderr } = await gomqctlSoonAfter(left, ['log', 'import', join(folder, EXPORT)], broker)
  expect(code === 0, stderr).toBe(version !== '0.3.0')
  // The last line of this export is a delayed message, which lacks its time.
  if (version === '0.3.0') expect(stderr).toContain('a delayed message without its time')
  // An export has the jobs of queues from 0.6.0 on.
  await expectShop(broker, isSince(version, '0.6.0') ? left : { ...left, ids: {} }, version !== '0.3.0')
})

test.each(releasesWith('contexts'))('the contexts of release %s are used by this version', async (version) => {
  if (isMissing(version, 'contexts')) await writeContexts(version)
  const env = { XDG_CONFIG_HOME: unpacked(version, 'contexts').folder }
  await using broker = await HostedBroker.start(temporaryDirectory(), { writtenAtMs: Date.now() })
  await addUser(broker.httpUrl, { ...ROOT, administer: ['#'], publish: ['#'], subscribe: ['#'] })
  expect(await gomqctl(broker, ['pub', 'parcel'], { env })).toMatchObject({ code: 0 })
  await using mq = await connect(broker.url, connectOptionsOf(ROOT))
  const retained = await mq.subscribe('orders', { retained: true })
  expect((await retained.next()).value).toMatchObject({ text: 'parcel' })

  const shown = await gomqctl(broker, ['context', 'show', 'other', '--json'], { env })
  expect(JSON.parse(shown.stdout).options).toEqual({
    ...CONTEXTS.other,
    ...{ connect: 'gomq://a.example:9000,gomq://b.example:9000', http: 'http://a.example:8000' },
    ...{ topic: ['a/#'], 'session-expiry': '43200' },
  })
  // The command parses every stored option that it does not override.
  const login = ['--username', ROOT.name, '--password', ROOT.password]
  const flags = ['--context', 'other', '--connect', broker.tcp, '--topic', 'notes', '--qos', '1', ...login]
  expect(await gomqctl(broker, [...flags, 'pub', 'hello'], { env })).toMatchObject({ code: 0 })
  expect(await admin(mq).sessions.list().next()).toMatchObject({ value: { clientId: 'me' } })
})
