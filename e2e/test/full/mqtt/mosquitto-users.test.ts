import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { missing } from '@gomq/test-support/node'
import { expect, test } from 'vitest'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { MqttSubscriber, mqttPrograms, publishWith } from '../../support/clients/mqtt-programs.js'
import { ROOT } from '../../support/clients/users.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { until } from '../../support/until.js'

const programs = mqttPrograms[0]!

test('users of Mosquitto keep their passwords, and a subscription to # brings them what their access rules allow', async ({
  skip,
}) => {
  const reason = programs.missing ?? missing('mosquitto')
  if (reason !== undefined) skip(reason)
  await using broker = await BrokerProcess.start({ args: ['--mqtt', '127.0.0.1:0'] })
  const run = async (line: string, ...more: string[]) => {
    const args = ['--http', broker.httpUrl, ...line.split(' '), ...more]
    expect(await gomqctl(broker, args, { input: ROOT.password }), line).toMatchObject({ code: 0 })
  }
  // As in the guide, the `acl_file` is converted to a role, and the `password_file` is imported.
  const file = join(broker.dataDirectory, 'passwd')
  writeFileSync(file, 'ann:short\nbob:also short\n', { mode: 0o600 })
  expect(spawnSync('mosquitto_passwd', ['-U', file]).status).toBe(0)
  const password = join(broker.dataDirectory, 'root')
  writeFileSync(password, ROOT.password)
  const asRoot = `--username ${ROOT.name} --password-file ${password}`
  await run(`users add ${ROOT.name} --admin`)
  await run(`${asRoot} roles set staff --publish # --subscribe home/# --subscribe users/%u --deny home/safe/#`)
  await run(`${asRoot} users import ${file} --role staff`)

  const address = ['-h', '127.0.0.1', '-p', new URL(broker.mqttUrl).port]
  const ann = await MqttSubscriber.start(programs, [...address, '-u', 'ann', '-P', 'short', '-t', '#', '-q', '1'])
  const bob = [...address, '-u', 'bob', '-P', 'also short', '-q', '1', '-m', 'hello']
  for (const topic of ['home/safe/code', 'office/door', 'users/bob', 'home/door', 'users/ann'])
    await publishWith(programs, [...bob, '-t', topic])
  await until('ann has heard all', () => Promise.resolve(ann.messages.length >= 2))
  expect(ann.messages).toEqual(['0 1 home/door hello', '0 1 users/ann hello'])
  await expect(publishWith(programs, [...bob, '-P', 'wrong', '-t', 'home/door'])).rejects.toThrow(/refused|bad user/i)
})
