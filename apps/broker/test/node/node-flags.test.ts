import { expect, test } from 'vitest'
import { missingFrom, NODE_FLAGS, type Start } from '../../src/node/node-flags.js'

const MIB = 1024 * 1024
const SMALL = [
  '--disable-sigusr1',
  '--no-parallel-scavenge',
  '--max-semi-space-size=4',
  '--initial-old-space-size=64',
  '--heap-growing-percent=20',
  '--expose-gc',
]

function missing(start: Partial<Start>, containerMib = Number.POSITIVE_INFINITY) {
  const machine = { heapBytes: 4096 * MIB, containerBytes: containerMib * MIB, machineBytes: 65_536 * MIB }
  return missingFrom({ execArgv: [], args: [], env: {}, ...start }, machine)
}

test('a broker outside a container keeps the heap of Node.js', () => {
  expect(missing({})).toEqual({ flags: NODE_FLAGS, env: {} })
})

test.each([
  [256, ['--max-old-space-size=128', ...SMALL]],
  [512, ['--max-old-space-size=256', ...SMALL.with(2, '--max-semi-space-size=8')]],
  [1_024, ['--max-old-space-size=512', ...NODE_FLAGS]],
  [32_768, ['--max-old-space-size=16384', ...NODE_FLAGS]],
])('a container of %i MiB gives half of it to the heap, and needs no second restart', (mib, flags) => {
  expect(missing({}, mib).flags).toEqual(flags)
  expect(missing({ execArgv: flags }, mib).flags).toEqual([])
})

test.each<Partial<Start>>([
  { args: ['--tcp', ':0', '--memory-bytes', '256MiB'] },
  { args: ['--memory-bytes=256MiB'], env: { GOMQ_MEMORY_BYTES: '4GiB' } },
  { env: { GOMQ_MEMORY_BYTES: '256 MiB' } },
  { env: { NODE_OPTIONS: '--max_old_space_size=128', GOMQ_MEMORY_BYTES: 'auto' } },
])('a broker that is given little memory keeps little garbage: %j', (start) => {
  expect(missing(start)).toMatchObject({ flags: SMALL, env: { MALLOC_ARENA_MAX: '2' } })
})

test("the user's own flags stay in force", () => {
  const start = { execArgv: ['--parallel-scavenge'], env: { NODE_OPTIONS: '--max-old-space-size=200' } }
  expect(missing(start, 256).flags).toEqual(SMALL.toSpliced(1, 1))
})
