import { expect, test } from 'vitest'
import { memoryLimit } from '../../src/node/memory-limit.js'

const MIB = 1024 * 1024
const MACHINE = { flags: '', heapBytes: 4096 * MIB, containerBytes: Infinity, machineBytes: 24_576 * MIB }

test.each([
  ['twice the heap', {}, 8192],
  ['that of its container', { containerBytes: 512 * MIB }, 512],
  ['that of a small machine', { machineBytes: 1024 * MIB }, 1024],
  ['twice the last size that a flag gives', { flags: '--max-old-space-size=512 --max_old_space_size=128' }, 256],
])('the memory of the broker is %s', (_, facts, mib) => {
  expect(memoryLimit({ ...MACHINE, ...facts })).toBe(mib * MIB)
})
