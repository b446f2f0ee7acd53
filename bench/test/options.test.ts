import { expect, test } from 'vitest'
import { parseOptions, repeatable } from '../src/options.js'
import { PEER_NAMES, systemsFor } from '../src/systems/all.js'

test('several message sizes and several peers can be named', () => {
  const options = parseOptions(['--message-bytes', '100,1024', '--peers', 'nats,redis'])
  expect(options.messageBytes).toEqual([100, 1024])
  expect(options.peers).toEqual(['nats', 'redis'])
})

test('by default messages of 100 bytes and 1 KiB are measured, for three seconds each', () => {
  const { messageBytes, seconds } = parseOptions([])
  expect([messageBytes, seconds]).toEqual([[100, 1024], 3])
})

test('`none` means no peers, and by default all are measured', () => {
  expect(parseOptions(['--peers', 'none']).peers).toEqual([])
  expect(parseOptions([]).peers).toBeUndefined()
})

test.each([
  ['--messages', 'many', '--messages'],
  ['--message-bytes', '8', 'from 16 on'],
  ['--runs', '0', 'from 1 on'],
  ['--compression', 'zip', 'none or deflate'],
])('%s %s is refused, and the error names valid values', (option, value, hint) => {
  expect(() => parseOptions([option, value])).toThrow(hint)
})

test('a report needs three runs', () => {
  expect(() => parseOptions(['--report', '--runs', '1'])).toThrow('--runs of a --report is a whole number from 3 on')
})

test('the beginning of a name stands for all systems that begin with it, and floor and gomq always take part', async () => {
  expect((await systemsFor(['redis'])).map(({ name }) => name)).toEqual([
    'floor',
    'gomq',
    'redis-always',
    'redis-everysec',
  ])
  expect((await systemsFor([])).map(({ name }) => name)).toEqual(['floor', 'gomq'])
  await expect(systemsFor(['kafka'])).rejects.toThrow(`one of: ${PEER_NAMES.join(', ')}`)
})

test('every system has the name under which it is registered', async () => {
  const names = (await systemsFor(PEER_NAMES)).map(({ name }) => name)
  expect(names).toEqual(['floor', 'gomq', ...PEER_NAMES])
})

test('the arguments on the page of results contain no path of this machine', () => {
  expect(repeatable(['--report', '--json', '/here/a.json', '--runs', '3', '--data-dir=/there'])).toEqual([
    '--report',
    '--runs',
    '3',
  ])
})

test('a report takes only the workloads that it shows', () => {
  expect(parseOptions(['--report', '--workloads', 'add']).workloads).toEqual(['add'])
  expect(() => parseOptions(['--report', '--workloads', 'add,qos0'])).toThrow("no workload 'qos0'")
})
