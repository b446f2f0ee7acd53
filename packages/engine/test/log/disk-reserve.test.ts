import { GomqError, PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { allowAll } from '../../src/access/authorizer.js'
import { Principal } from '../../src/access/principal.js'
import { JobBench } from '../support/job-bench.js'

const REFUSAL = new GomqError('DISK_FULL', 'the disk is nearly full')
const LARGE = 'r'.repeat(50_000)
const bytesOf = (text: string) => new TextEncoder().encode(text)

/** The ways in which a worker finishes the one queued job with a result. */
const WAYS: Record<string, (bench: JobBench, result: string) => void> = {
  SETTLE: (bench, result) => {
    bench.work(1)
    bench.sendDone(1, bench.takeHanded(1)[0]!, result)
  },
  'a transaction': (bench, result) => {
    bench.work(1)
    const { dispatchId, offset } = bench.takeHanded(1)[0]!
    bench.packet(1, {
      ...{ type: PacketType.TRANSACT, requestId: bench.requestId(), batches: [] },
      acks: [{ subscriptionId: 1, messages: [dispatchId, offset, offset + 1] }],
      results: [{ offset, value: bytesOf(result), code: null, error: null }],
    })
  },
  HTTP: (bench, result) => {
    const worker = { principal: new Principal(allowAll, { user: null }), remote: 'worker' }
    const { taking } = bench.engine.commands
    let receipt = ''
    taking.take(
      'g',
      { ...worker, messagesMax: 1, bytesMax: 1e6, waitMs: 0, leaseMs: undefined },
      bench.nowMs,
      (taken) => {
        if (!(taken instanceof GomqError)) receipt = [...taken.messages.values()][0]!.receipt
      },
    )
    bench.commitAll()
    const item = {
      receipt,
      outcome: 'done',
      delayMs: null,
      reason: null,
      result: { value: bytesOf(result), code: null, error: null },
    } as const
    taking.settle(worker, [item], bench.nowMs, () => {})
  },
}

function benchWithFullDisk(): JobBench {
  const bench = new JobBench()
  bench.command(({ groups }, nowMs) => groups.put('g', { filters: ['jobs/#'] }, undefined, nowMs))
  bench.add({ number: 1 })
  bench.engine.handleDiskSpace(REFUSAL)
  return bench
}

test.each(Object.keys(WAYS))('below the reserve, a job that ends by %s keeps its large result', (way) => {
  const bench = benchWithFullDisk()
  WAYS[way]!(bench, LARGE)
  bench.commitAll()
  expect(bench.status(1)).toBe(`done: ${LARGE}`)
})

test('below the reserve, a failed attempt keeps its error and code, but no stack', () => {
  const bench = benchWithFullDisk()
  bench.work(1)
  const { dispatchId, offset } = bench.takeHanded(1)[0]!
  bench.request(1, {
    ...{ type: PacketType.SETTLE, requestId: bench.requestId(), subscriptionId: 1, outcome: 'retry' },
    ...{ messages: [dispatchId, offset, offset + 1], delayMs: 60_000, reason: 'no luck' },
    details: { code: 'E', causes: 'a cause', stack: 'a stack' },
  })
  const [failed] = bench.state.groups.get('g')!.failed.of(offset)
  expect(failed).toMatchObject({ error: 'no luck', details: { code: 'E', causes: null, stack: null } })
})
