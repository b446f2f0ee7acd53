import type { GomqClient, QueueJob } from '@gomq/client'
import { expect } from 'vitest'
import { allOf } from './job-world.js'

/** The results of a job's children. */
export async function resultsOf(job: QueueJob): Promise<unknown[]> {
  return (await allOf(job.results())).map(({ result }) => result)
}

/** Answers approvals at once, around their timeout, or late. Expects that each parent sees the end that has won. */
export async function raceApprovals(mq: GomqClient, other: GomqClient, count: number): Promise<void> {
  const [refunds, approvals] = [mq.queue<number>('refunds'), mq.queue<number>('approvals')]
  const ends = Array.from({ length: count }, (): string[] => [])
  const answers: Promise<unknown>[] = []
  const answer = async (id: string, number: number) => {
    const approval = other.queue('approvals').job(id)
    if (number % 4 === 1) await approval.result()
    if (number % 4 > 1) await new Promise((resolve) => setTimeout(resolve, 80 + (number % 40)))
    await approval.complete('answer').then(
      () => ends[number]!.push('answer'),
      (error) => expect(error.code).toBe('WRONG_JOB_STATE'),
    )
  }
  approvals.work(({ value }) => {
    ends[value]!.push('timeout')
    return 'timeout'
  })
  refunds.work(
    async (job) => {
      if (job.checkpoint) return resultsOf(job)
      const tx = mq.transaction()
      const approval = tx.add(approvals, job.value, { delayMs: job.value % 4 === 0 ? 3_600_000 : 100 })
      await tx.suspend(job, { after: [approval], checkpoint: 'asked' }).commit()
      return void answers.push(answer(approval.id, job.value))
    },
    { concurrency: 20 },
  )
  const jobs = await refunds.addAll(ends.map((_, value) => ({ value })))
  const seen = await Promise.all(jobs.map((job) => job.result()))
  await Promise.all(answers)
  expect(seen).toEqual(ends)
  expect(ends.slice(0, 2)).toEqual([['answer'], ['timeout']])
}
