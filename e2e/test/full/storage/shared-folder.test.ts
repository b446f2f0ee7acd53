import { join } from 'node:path'
import { expect, test } from 'vitest'
import { SmallDisk } from '../../support/faults/small-disk.js'
import { straceMissing } from '../../support/faults/strace.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

const MIB = 2 ** 20
/**
 * `f_type` and `f_bsize` of a folder that a container host shares, as bytes: FUSE, and transfers of 1 MiB. Free space
 * is still counted in blocks of 4 KiB.
 */
const SHARED = '4657536500000000' + '0000100000000000'

test('a broker knows the free space of a shared folder whose transfer size is larger than its blocks', async (context) => {
  if (straceMissing !== undefined) context.skip(straceMissing)
  const disk = SmallDisk.mount(400)
  if (typeof disk === 'string') return context.skip(disk)
  using mounted = disk
  const inject = `inject=statfs:poke_exit=@arg2=${SHARED}`
  await using broker = await BrokerProcess.start({
    under: ['strace', '-f', '-o', '/dev/null', '-e', 'trace=statfs', '-e', inject],
    dataDirectory: join(mounted.path, 'data'),
  })
  const { diskFreeBytes } = (await (await fetch(`${broker.httpUrl}/healthz`)).json()) as { diskFreeBytes: number }
  expect(diskFreeBytes).toBeGreaterThan(300 * MIB)
  expect(diskFreeBytes).toBeLessThanOrEqual(400 * MIB)
})
