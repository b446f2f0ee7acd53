import { GomqError } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { afterOwnTime, JobSaves } from '../../../src/node/groups/job-saves.js'

function running() {
  const job = { loss: undefined as GomqError | undefined, stored: [] as number[] }
  const saves = new JobSaves({ loss: () => job.loss, refusal: () => job.loss, isSettled: () => false })
  const save = (value: number, ...refusals: GomqError['code'][]) =>
    saves.save(async () => {
      if (refusals.length > 0) throw new GomqError(refusals.shift()!, 'refused')
      job.stored.push(value)
    })
  return { job, saves, save }
}

test('a save is sent again until the broker takes it', async () => {
  const { job, save } = running()
  await save(1, 'DISK_FULL', 'MESSAGE_REASSIGNED', 'LIMIT_EXCEEDED')
  expect(job.stored).toEqual([1])
})

test('an older value is sent again only if the newer one is refused', async () => {
  const { job, save } = running()
  await Promise.all([save(1, 'DISK_FULL'), save(2, 'DISK_FULL')])
  await Promise.all([save(3, 'DISK_FULL'), expect(save(4, 'MESSAGE_TOO_LARGE')).rejects.toThrow('refused')])
  expect(job.stored).toEqual([2, 3])
})

test('a save without an answer ends when the job is lost', async () => {
  const { job, saves } = running()
  const saving = saves.save(() => new Promise(() => {}))
  job.loss = new GomqError('MESSAGE_REASSIGNED', 'lost')
  await expect(saving).rejects.toBe(job.loss)
})

test('a time limit stands still during a stalled save', async () => {
  const { saves, save } = running()
  const startMs = performance.now()
  const saving = save(1, 'DISK_FULL', 'DISK_FULL')
  const endMs = new Promise<number>((resolve) =>
    afterOwnTime(
      100,
      () => [saves],
      () => resolve(performance.now()),
    ),
  )
  await saving
  expect((await endMs) - startMs).toBeGreaterThan(550)
})

test('a read stops the time limit, and is repeated until it is refused or the job is lost', async () => {
  const { job, saves } = running()
  const read = (...codes: GomqError['code'][]) => saves.read(() => Promise.reject(new GomqError(codes.shift()!, 'no')))
  await expect(read('TIMEOUT', 'TIMEOUT', 'NO_SUCH_JOB')).rejects.toMatchObject({ code: 'NO_SUCH_JOB' })
  expect(saves.stalledMs).toBeGreaterThan(0)
  job.loss = new GomqError('MESSAGE_REASSIGNED', 'lost')
  await expect(read('TIMEOUT')).rejects.toBe(job.loss)
})
