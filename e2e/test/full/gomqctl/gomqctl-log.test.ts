import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { gomqctl } from '../../support/clients/gomqctl.js'
import type { GomqctlOptions, GomqctlResult } from '../../support/clients/gomqctl-series.js'
import { readMessages } from '../../support/clients/read-all.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const NOBODY = { tcp: '127.0.0.1:1' }
const log = (args: readonly string[], options?: GomqctlOptions): Promise<GomqctlResult> =>
  gomqctl(NOBODY, ['log', ...args], options)

/** Changes one byte of the message's value in the log's only segment. */
function damageMessage(directory: string, value: string): void {
  const file = join(directory, 'log', readdirSync(join(directory, 'log')).find((name) => name.endsWith('.log'))!)
  const bytes = readFileSync(file)
  bytes[bytes.indexOf(value)]! ^= 1
  writeFileSync(file, bytes)
}

const offsetsOf = ({ stdout }: GomqctlResult) => stdout.split('\n').flatMap((line) => line.split('\t')[0] || [])

test('a backup taken beside a running broker can be restored, and a broker starts on it with every message', async () => {
  await using broker = await BrokerProcess.start()
  for (const topic of ['a', 'b']) await gomqctl(broker, ['-t', topic, '-q', '1', 'pub', '--each', 'one', 'two'])
  const folder = temporaryDirectory()
  const backup = join(folder, 'backup')
  const made = await log(['backup', broker.dataDirectory, backup, '--verify', '--json'])
  expect(made).toMatchObject({ code: 0, stderr: expect.stringContaining('read again') })
  expect(JSON.parse(made.stdout)).toMatchObject({ logStartOffset: 0, logEndOffset: 6 })
  expect(await log(['backup', broker.dataDirectory, backup])).toMatchObject({
    code: 64,
    stderr: expect.stringContaining('is not empty'),
  })
  await using misled = BrokerProcess.prepare({ dataDirectory: backup })
  await expect(misled.restart()).rejects.toThrow('is a backup')
  expect(await misled.ended).toBe(78)
  const restored = join(folder, 'restored')
  expect(await log(['restore', backup, restored])).toMatchObject({ code: 0, stdout: '' })
  expect(await log(['verify', restored])).toMatchObject({
    code: 0,
    stdout: '',
    stderr: expect.stringContaining('clean'),
  })
  await using second = await BrokerProcess.start({ args: ['--data-dir', restored] })
  const listed = await gomqctl(second, ['list'])
  expect(listed.stdout.split('\n').map((line) => line.split('\t').slice(2).join(' '))).toEqual([
    'a  one',
    'a  two',
    'b  one',
    'b  two',
    '',
  ])
})

test('verify names damage, repair removes only what is damaged, and the broker starts again', async () => {
  await using broker = await BrokerProcess.start()
  for (const value of ['first', 'second', 'third']) await gomqctl(broker, ['-t', 'a', '-q', '1', 'pub', value])
  expect(await log(['verify', broker.dataDirectory])).toMatchObject({
    code: 75,
    stderr: expect.stringContaining(`is used by process ${broker.pid}; add --live to read beside it, or stop it`),
  })
  await broker.kill()
  damageMessage(broker.dataDirectory, 'second')

  const verified = await log(['verify', broker.dataDirectory])
  expect(verified.code).toBe(65)
  expect(verified.stdout).toMatch(/^damage\tlog\/0{20}\.log\t\d+\.\.\d+\t3\.\.4\t\t\tdamaged batches\n$/)
  const table = await log(['verify', broker.dataDirectory], { isTerminal: true })
  expect(table.stdout).toMatch(/^SEVERITY +FILE +BYTES +OFFSETS/)
  const json = await log(['verify', broker.dataDirectory, '--json'])
  expect(
    json.stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line)),
  ).toMatchObject([
    { severity: 'damage', offsets: [3, 4] },
    { isDamaged: true, records: 4 },
  ])
  await expect(broker.restart()).rejects.toThrow(`gomqctl log repair ${broker.dataDirectory}`)
  expect(await log(['backup', broker.dataDirectory, join(temporaryDirectory(), 'x')])).toMatchObject({ code: 65 })

  const dumped = await log(['dump', broker.dataDirectory])
  expect([dumped.code, offsetsOf(dumped)]).toEqual([65, ['2', '4']])
  expect(dumped.stderr).toContain('offsets 3 to 4 cannot be read')
  expect((await log(['repair', broker.dataDirectory])).stdout).toMatch(
    /^do\t.*\ndo\t.*\nlost\t.*offsets 3\.\.4.*\nthen\t/,
  )
  expect(readdirSync(broker.dataDirectory).some((name) => name.startsWith('repaired-'))).toBe(false)
  expect(await log(['repair', broker.dataDirectory, '--apply'])).toMatchObject({ code: 0 })
  expect(readdirSync(broker.dataDirectory).some((name) => name.startsWith('repaired-'))).toBe(true)
  expect(await log(['verify', broker.dataDirectory])).toMatchObject({ code: 0 })
  expect(await log(['repair', broker.dataDirectory])).toMatchObject({ code: 0, stdout: '' })
  await broker.restart()
  expect(offsetsOf(await gomqctl(broker, ['list']))).toEqual(['2', '4'])
  await gomqctl(broker, ['-t', 'a', '-q', '1', 'pub', 'fourth'])
  expect((await gomqctl(broker, ['list'])).stdout).toContain('fourth')
})

test('a dump shows messages, batches and control records, all or a part of them', async () => {
  await using broker = await BrokerProcess.start()
  await gomqctl(broker, ['-t', 'a', '-q', '1', '-k', 'k', 'pub', '--each', 'one', 'two'])
  await gomqctl(broker, ['-t', 'b', '-q', '1', 'pub', 'three'])
  const dump = (...args: string[]) => log(['dump', broker.dataDirectory, '--live', ...args])
  const fields = ({ stdout }: GomqctlResult) =>
    stdout
      .trim()
      .split('\n')
      .map((line) => line.split('\t'))
  expect(fields(await dump()).map((each) => [each[0], ...each.slice(2)])).toEqual([
    ['2', 'a', 'k', 'one'],
    ['3', 'a', 'k', 'two'],
    ['4', 'b', '', 'three'],
  ])
  expect(offsetsOf(await dump('--from', '3', '--to', '4'))).toEqual(['3'])
  expect(offsetsOf(await dump('-t', 'b'))).toEqual(['4'])
  expect(fields(await dump('--values', 'base64'))[0]![4]).toBe(Buffer.from('one').toString('base64'))
  expect(fields(await dump('--values', 'none'))[0]).toHaveLength(4)
  expect(JSON.parse((await dump('--json', '--from', '4')).stdout)).toMatchObject({
    topic: 'b',
    offset: 4,
    value: 'three',
  })
  expect(fields(await dump('--control'))).toEqual([
    ['0', '1', '1', '[1,"gomq-1",1,true]'],
    ['1', '13', '1', '[11,"0.11.0"]'],
  ])
  expect(fields(await dump('--batches')).map((each) => each.slice(0, 2).join())).toEqual(['0,2', '2,4', '4,5'])
})

test('a wrong directory and a file that the system refuses end with a message and no stack trace', async () => {
  const folder = temporaryDirectory()
  expect(await log(['verify', join(folder, 'none')])).toMatchObject({
    code: 64,
    stderr: expect.not.stringMatching(/^ +at /m),
  })
  expect(await log(['restore', folder, join(folder, 'x')])).toMatchObject({
    code: 64,
    stderr: expect.stringMatching(/is not a complete backup/),
  })
  writeFileSync(join(folder, 'file'), '')
  expect(await log(['verify', join(folder, 'file')])).toMatchObject({
    code: 74,
    stderr: expect.stringContaining('ENOTDIR'),
  })
})

test('messages exported from a backup by time can be imported elsewhere with the same keys, headers, times and bytes', async () => {
  await using broker = await BrokerProcess.start()
  await using mq = await connect(broker.url)
  const bytes = Uint8Array.of(0, 255, 10)
  const options = { key: bytes, headers: { trace: 'x', raw: bytes }, timestamp: 1_700_000_000_000 }
  await mq.publish('a', 'text\nand more', options)
  await mq.publish('a', bytes, { key: 'k', qos: 2, retain: true })
  await mq.publish('other', 'stays behind')
  await mq.publish('a', { id: 7 }, { ttlMs: 3_600_000 })
  const end = Date.now() + 1
  await delay(50)
  await mq.publish('a', 'too late')
  const folder = temporaryDirectory()
  const [backup, file] = [join(folder, 'backup'), join(folder, 'a.jsonl')]
  expect(await log(['backup', broker.dataDirectory, backup])).toMatchObject({ code: 0 })
  const exported = await log(['export', backup, '-t', 'a', '--to', new Date(end).toISOString()])
  expect(exported).toMatchObject({ code: 0, stderr: '3 messages exported\n' })
  const inSeconds = await log(['export', backup, '--to', String(Math.floor(end / 1000))])
  expect(inSeconds).toMatchObject({ code: 0, stderr: expect.stringMatching(/Unix time, write --to 20\d\d-/) })
  // PowerShell saves the output of a program like this.
  writeFileSync(file, `\ufeff${exported.stdout.replaceAll('\n', '\r\n')}\r\n`, 'utf16le')
  await using second = await BrokerProcess.start()
  expect(await gomqctl(second, ['log', 'import', file])).toMatchObject({ code: 0, stderr: '3 messages stored\n' })
  const shown = async (from: BrokerProcess) =>
    (await readMessages(from.url, 'a')).map(({ timestamp, key, headers, bytes, value }) => ({
      ...{ timestamp, key, headers, bytes: Buffer.from(bytes), value },
    }))
  expect(await shown(second)).toEqual((await shown(broker)).slice(0, 3))
  const wrong = await gomqctl(second, ['log', 'import'], { input: `${exported.stdout}nonsense\n` })
  expect(wrong).toMatchObject({ code: 64, stderr: expect.stringMatching(/line 4: .*tail -n \+4/) })
  writeFileSync(file, exported.stdout.replace('text', 't\u00e9xt'), 'latin1')
  const other = await gomqctl(second, ['log', 'import', file])
  expect(other).toMatchObject({ code: 64, stderr: expect.stringMatching(/line 1: it is not UTF-8/) })
})

test('an export carries delayed messages with their time, and leaves out cancelled ones and those of deleted topics', async () => {
  await using broker = await BrokerProcess.start()
  const deliverAt = Date.now() + 86_400_000
  const publishSome = async (name: string) => {
    await using mq = await connect(broker.url)
    await mq.publish('mails', `waits ${name}`, { deliverAt, ttlMs: 60_000, key: name })
    await mq.publish('other', name, { deliverAt })
    const cancelled = await mq.publish('mails', 'cancelled', { deliverAt })
    await mq.delayed('mails').cancel([cancelled.offset])
    await mq.publish('mails', `delivered ${name}`, { delayMs: 1 })
    await expect.poll(async () => (await readMessages(broker.url, 'mails')).at(-1)?.value).toBe(`delivered ${name}`)
  }
  // The first messages are known from the snapshot of the stop, the others from the log after it.
  await publishSome('before')
  await broker.stop()
  await broker.restart()
  await publishSome('after')
  const exportOf = (...args: string[]) => log(['export', broker.dataDirectory, '--live', ...args])
  expect(await exportOf()).toMatchObject({ code: 0, stderr: '6 messages exported, 4 of them delayed\n' })
  expect(await gomqctl(broker, ['--http', broker.httpUrl, 'topics', 'rm', 'other'])).toMatchObject({ code: 0 })
  const exported = await exportOf()
  const filtered = await exportOf('-t', 'mails', '-t', 'typo')
  expect(filtered).toMatchObject({ code: 0, stdout: exported.stdout })
  expect(filtered.stderr.match(/no queue or topic that matches \S+/g)).toEqual([expect.stringContaining('typo')])
  expect(JSON.parse(exported.stdout.split('\n')[0]!)).toMatchObject({ topic: 'mails', deliverAt, ttlMs: 60_000 })

  await using second = await BrokerProcess.start()
  expect(await gomqctl(second, ['log', 'import'], { input: exported.stdout })).toMatchObject({ code: 0 })
  await using mq = await connect(second.url)
  const delivered = await readMessages(second.url, 'mails')
  expect(delivered.map(({ value }) => value)).toEqual(['delivered before', 'delivered after'])
  expect(await mq.delayed('mails').list()).toMatchObject([
    { deliverAt: new Date(deliverAt) },
    { deliverAt: new Date(deliverAt) },
  ])
})

test('an export has each job of a queue once, and an import adds the open ones with their ids and options', async () => {
  await using broker = await BrokerProcess.start()
  await using mq = await connect(broker.url)
  const queue = mq.queue('shop/emails')
  const traits = { kind: 'welcome', tenant: 'acme', priority: 3, key: 'k' }
  const due = await queue.add({ to: 'ann' }, { ...traits, unique: 'ann', delayMs: 3_600_000 })
  const delayed = await queue.add('later', { delayMs: 3_600_000 })
  const [cancelled, removed] = [await queue.add('cancelled'), await queue.add('removed')]
  await Promise.all([cancelled.cancel(), removed.remove()])
  const orphan = await queue.add('orphan', { after: [await mq.queue('other').add('child')] })
  const parent = await queue.add('parent', { after: [due] })
  await due.runNow()
  const { stdout: input } = await log(['export', broker.dataDirectory, '--live', '-t', 'shop/+'])
  const ids = input
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line).job.id)
  expect(ids).toEqual([delayed, cancelled, due, orphan, parent].map(({ id }) => id))

  await using second = await BrokerProcess.start()
  for (const said of [`job ${orphan.id} is left out`, 'jobs that the broker still has: 3'])
    expect(await gomqctl(second, ['log', 'import'], { input })).toMatchObject({
      code: 65,
      stderr: expect.stringContaining(said),
    })
  await using other = await connect(second.url)
  const imported = other.queue('shop/emails')
  expect(await imported.counts()).toMatchObject({ queued: 1, delayed: 1, blocked: 1, cancelled: 0 })
  expect(await imported.job(due.id).get()).toMatchObject({ ...traits, value: { to: 'ann' } })
  expect((await imported.find('ann'))?.id).toBe(due.id)
  await imported.job(due.id).cancel()
  await expect.poll(() => imported.job(parent.id).status()).toMatchObject({ state: 'dead' })
})
