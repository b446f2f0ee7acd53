import { readdirSync, readFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { readAll } from '../../support/clients/read-all.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

/** Runs a command line that must succeed, and returns its output. No argument has a space. */
async function run(broker: BrokerProcess, line: string): Promise<string> {
  const { code, stdout, stderr } = await gomqctl(broker, line.split(' '))
  expect(code, `${line}: ${stderr}`).toBe(0)
  return stdout
}

/** Waits until the archive has all that was acknowledged. Returns the id of the log. */
async function archived(broker: BrokerProcess): Promise<string> {
  const nowMs = Date.now()
  const status = async () => JSON.parse(await run(broker, 'archive --json'))
  await expect.poll(async () => (await status()).archivedAt ?? 0).toBeGreaterThan(nowMs)
  return (await status()).logId
}

const valuesOf = (lines: string) => lines.match(/.+/g)?.map((line) => JSON.parse(line).value) ?? []

test('a restore to an earlier moment has the state of then, without what was erased later', async () => {
  const folder = temporaryDirectory()
  const [archive, dataDirectory] = [`${folder}/archive`, `${folder}/data`]
  const args = ['--archive', archive, '--archive-interval-ms', '20']
  await using broker = await BrokerProcess.start({ args })
  await run(broker, 'groups set mail orders/# --from earliest')
  await run(broker, 'schedules set nightly reports go --every 24h')
  await run(broker, 'pub orders/eu --qos 1 first')
  await run(broker, 'pub orders/eu --qos 1 --key ann --retain private-now')
  await run(broker, 'pub orders/eu --qos 1 --key ann --delay 1h private-later')
  await run(broker, 'pub orders/us --qos 1 second')
  await archived(broker)
  await delay(2)
  const moment = new Date().toISOString()
  await delay(2)
  await run(broker, 'pub orders/eu --qos 1 third')
  await run(broker, 'topics erase orders/# --key ann')
  const first = await archived(broker)

  expect(valuesOf(await run(broker, `log export ${archive}`))).toEqual(['first', 'second', 'third'])
  expect(valuesOf(await run(broker, `log export ${archive} -t +/eu --from ${moment}`))).toEqual(['third'])
  await run(broker, `log restore ${archive} ${dataDirectory} --to ${moment}`)
  expect(await run(broker, `log verify ${dataDirectory}`)).toBe('')
  for (const name of readdirSync(`${dataDirectory}/log`))
    expect(readFileSync(`${dataDirectory}/log/${name}`, 'latin1')).not.toContain('private')

  // The old broker still runs, and both use the same address.
  await using restored = await BrokerProcess.start({ args, dataDirectory })
  expect(await readAll(restored.url, 'orders/#')).toEqual(['first', 'second'])
  expect(await run(restored, 'delayed list orders/eu')).toBe('')
  expect(await run(restored, 'schedules')).toContain('nightly')
  expect(await run(restored, 'sub --group mail -t orders/# --count 2')).toBe('first\nsecond\n')
  await run(restored, 'pub orders/eu --qos 1 fourth')
  const second = await archived(restored)

  const asked = await gomqctl(broker, ['log', 'restore', archive, `${folder}/again`])
  expect(asked.code).toBe(64)
  for (const id of [first, second]) expect(asked.stderr).toContain(`--log ${id} `)
  expect(await run(broker, `log verify ${archive}`)).toBe('')
  expect(valuesOf(await run(broker, `log export ${archive} --log ${second}`))).toEqual(['first', 'second', 'fourth'])
  // Both logs have skipped or not reached these offsets.
  for (const [id, unixTime] of [
    [first, Math.floor(Date.now() / 1000)],
    [second, Date.now()],
  ]) {
    const refused = await gomqctl(
      broker,
      `log restore ${archive} ${folder}/again --log ${id} --to ${unixTime}`.split(' '),
    )
    expect([refused.code, refused.stderr]).toEqual([64, expect.stringMatching(/Unix time, write --to 20\d\d-/)])
  }
  const beyond = await gomqctl(broker, `log restore ${archive} ${folder}/all --log ${first} --to 5000`.split(' '))
  expect([beyond.code, beyond.stderr]).toEqual([0, expect.stringContaining('beyond the end of the archive')])
  await run(broker, `log restore ${archive} ${folder}/again --log latest`)
  await using again = await BrokerProcess.start({ dataDirectory: `${folder}/again` })
  expect(await readAll(again.url, 'orders/#')).toEqual(['first', 'second', 'fourth'])
})

test('a cleaned log is restored from its base, and an export has what retention removed later', async () => {
  const folder = temporaryDirectory()
  const [archive, dataDirectory] = [`${folder}/archive`, `${folder}/data`]
  await using broker = await BrokerProcess.start()
  await run(broker, 'groups set mail orders/# --from earliest')
  await run(broker, 'policy set metrics --max-count 1')
  for (const line of ['orders/eu done', 'orders/eu open', 'metrics 1', 'metrics 2'])
    await run(broker, `pub --qos 1 ${line}`)
  await run(broker, 'sub --group mail -t orders/# --count 1')
  await run(broker, 'topics delete metrics')
  await run(broker, 'cluster scrub --wait')
  await broker.restart({ args: ['--archive', archive, '--archive-interval-ms', '20'] })
  await run(broker, 'pub --qos 1 metrics 3')
  await run(broker, 'topics delete metrics')
  await archived(broker)
  await run(broker, 'cluster scrub --wait')
  await run(broker, 'pub --qos 1 orders/eu last')
  await archived(broker)
  await broker.kill()

  expect(valuesOf(await run(broker, `log export ${archive}`))).toEqual(['done', 'open', '3', 'last'])
  await run(broker, `log restore ${archive} ${dataDirectory}`)
  expect(readdirSync(`${dataDirectory}/snapshots`)).toHaveLength(1)
  expect(await run(broker, `log verify ${dataDirectory}`)).toBe('')
  await using restored = await BrokerProcess.start({ dataDirectory })
  expect(await readAll(restored.url, '#')).toEqual(['done', 'open', 'last'])
  expect(await run(restored, 'sub --group mail -t orders/# --count 2')).toBe('open\nlast\n')
})
