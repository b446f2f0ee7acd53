import { expect, test } from 'vitest'
import { EventSource } from '../../../harness/event-source.js'
import { type Item, scene } from '../../../harness/queue-scene.js'

test('a stream has what HTTP workers write, resets after a retry, and resumes at Last-Event-ID', async () => {
  const { broker, send, add, take, settle } = await scene()
  const id = await add()
  const write = async ({ receipt }: Item, sequence: number, ...chunks: unknown[]) =>
    (await send('POST', '/v1/jobs/output', { id, receipt, sequence, chunks }))['code'] ?? 'stored'
  const open = (after?: string) => EventSource.open(broker, `/v1/jobs/output?id=${id}`, after)
  const shown = ({ events }: EventSource) => events.map(({ event, data }) => (event === 'message' ? data : event))
  const [live, first] = [await open(), await take()]
  expect([await write(first, 0, 'a'), await write(first, 0, 'a', 'b'), await write(first, 3, 'c')]).toEqual([
    'stored',
    'stored',
    'OUT_OF_SEQUENCE',
  ])
  await expect.poll(() => shown(live)).toEqual(['"a"', '"b"'])
  await settle(first, 'retry', { delayMs: 0 })
  const second = await take()
  expect([await write(first, 0, 'late'), await write(second, 0, 1, { n: 2 })]).toEqual(['MESSAGE_REASSIGNED', 'stored'])
  await settle(second, 'done')
  await expect.poll(() => shown(live).slice(2)).toEqual(['reset', '1', '{"n":2}', 'finished'])
  const resumed = await open(live.events[3]!.id)
  await expect.poll(() => shown(resumed)).toEqual(['{"n":2}', 'finished'])
  await expect(open('no cursor')).rejects.toThrow('INVALID_ARGUMENT')
})

test('a reader that hangs up frees its wait, long before that would end', async () => {
  const { broker, read, add } = await scene(['--job-waits-max', '1'])
  const id = await add()
  const refusal = async () => (await read(`/v1/jobs/chunks?id=${id}`))['code']
  for (const path of [`output?id=${id}`, `chunks?id=${id}&waitMs=60000`]) {
    const reader = new AbortController()
    const ask = () => fetch(`http://127.0.0.1:${broker.http!.port}/v1/jobs/${path}`, { signal: reader.signal })
    const asking = ask().then((answer) => answer.text())
    await expect.poll(refusal).toBe('LIMIT_EXCEEDED')
    reader.abort()
    await expect(asking).rejects.toThrow()
    await expect.poll(refusal, { timeout: 10_000 }).toBeUndefined()
  }
})
