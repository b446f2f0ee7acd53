import { mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from '@gomq/client'
import { freePort } from '@gomq/test-support'
import { expect, test } from 'vitest'
import { RELEASED } from '../../../../releases/versions.js'
import { isLong } from '../../../support/campaign.js'
import { gomqctl } from '../../../support/clients/gomqctl.js'
import { addUser, ROOT } from '../../../support/clients/users.js'
import { BrokerProcess } from '../../../support/processes/broker-process.js'
import { AS_ROOT, finishNewUses, newUsesOf, useGroup, useMqtt } from '../../../support/released/new-uses.js'
import { EVERYTHING_ARGS, type Everything, expectEverything } from '../../../support/released/one-of-everything.js'
import { FACTS, unpack } from '../../../support/released/release.js'
import { soonAfter } from '../../../support/released/soon-after.js'
import { temporaryDirectory } from '../../../support/temporary-directory.js'

const PADDING = '.'.repeat(200)

/** Runs one of gomqctl's log tools, which need no broker. */
async function log(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await gomqctl({ tcp: '127.0.0.1:1' }, ['log', ...args])
  expect(code, `log ${args.join(' ')}: ${stderr}`).toBe(0)
  return stdout
}

// Most is new to the oldest release. `released-data.test.ts` continues these uses in a directory of the later ones.
test.each(isLong ? RELEASED : RELEASED.slice(0, 1))(
  'a data directory of release %s accepts groups, transactions, MQTT sessions and users, and can be backed up and restored with them',
  async (version) => {
    const folder = temporaryDirectory()
    const [data, backup, restored] = ['data', 'backup', 'restored'].map((name) => join(folder, name)) as [
      string,
      string,
      string,
    ]
    mkdirSync(data)
    unpack(version, 'killed', data)
    const left = JSON.parse(readFileSync(join(data, FACTS), 'utf8')) as Everything
    const start = async (dataDirectory: string) =>
      BrokerProcess.start({
        dataDirectory,
        args: [...EVERYTHING_ARGS, '--mqtt', `127.0.0.1:${await freePort()}`],
        nodeArgs: soonAfter(left),
      })
    await using broker = await start(data)
    // This check is slow, and another test also makes it.
    if (isLong) await expectEverything(broker, connect, left)
    await useGroup(broker)
    await useMqtt(broker)
    await addUser(broker.httpUrl, { ...ROOT, publish: ['#'], subscribe: ['#'], administer: ['#'] })
    await addUser(broker.httpUrl, { name: 'reader', subscribe: ['results'] }, ROOT)
    const records = await log('dump', data, '--live', '--control')
    for (const name of ['crew', 'phone', 'reader']) expect(records).toContain(JSON.stringify(name))
    const uses = await newUsesOf(broker)
    expect(uses).toMatchObject({
      groups: [['crew', 1]],
      dead: [[expect.any(Number), 'tasks']],
      users: ['reader', 'root'],
    })

    // Publishes enough for several snapshots, and for the cleaner to remove control records.
    await using mq = await connect(broker.url, AS_ROOT)
    for (let i = 0; i < 2_000; i += 100)
      await mq.publishAll('rooms/readings', Array(100).fill(PADDING), { qos: 1, key: `room-${i % 5}` })
    await broker.restart()
    expect(await newUsesOf(broker)).toEqual(uses)
    await log('verify', data, '--live')
    await log('backup', data, backup, '--verify')
    await log('restore', backup, restored)
    await log('verify', restored)

    await using second = await start(restored)
    expect(await newUsesOf(second)).toEqual(uses)
    for (const each of [broker, second]) {
      await finishNewUses(each)
      await each.stop()
      await log('verify', each.dataDirectory)
      expect(each.stderr).not.toMatch(/"level":[56]0/)
    }
  },
)
