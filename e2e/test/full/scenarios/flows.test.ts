import type { GomqClient, Queue, QueueJob } from '@gomq/client'
import { expect } from 'vitest'
import { gate } from '../../support/clients/job-world.js'
import { endings, remoteCall, untilStill } from '../../support/scenarios/loads.js'
import { program } from '../../support/scenarios/program.js'
import type { Stage } from '../../support/scenarios/stage.js'

/** The handler of the guide on flows: it makes a child of each page, and then joins their results. */
function splitInto(pages: Queue<string>, mq: GomqClient) {
  return async (job: QueueJob<string>) => {
    if (job.checkpoint !== undefined) return (await Array.fromAsync(job.results(), ({ result }) => result)).join(' ')
    const tx = mq.transaction()
    const after = job.value.split(',').map((page) => tx.add(pages, page))
    await tx.suspend(job, { after, checkpoint: 'split' }).commit()
    return undefined
  }
}

/** Adds a document whose second page dies, waits until nothing runs, and then repairs the cause. */
async function failDocument({ mq, queue }: Stage) {
  const [documents, pages] = [queue<string>('documents'), queue<string>('pages')]
  const read: string[] = []
  let isRepaired = false
  pages.work((job) => {
    if (job.value === 'two' && !isRepaired) return job.fail('the scanner is down')
    read.push(job.value)
    return job.value.toUpperCase()
  })
  documents.work(splitInto(pages, mq))
  const document = await documents.add('one,two,three')
  await documents.whenEmpty()
  await pages.whenEmpty()
  isRepaired = true
  return { documents, pages, document, read }
}

program('a parent runs once, with the results of its children, although one is retried', async ({ mq, queue }) => {
  const [books, pages] = [queue('books'), queue<string>('pages')]
  const printed: unknown[] = []
  pages.work((job) => {
    if (job.value === 'one' && job.attempt === 1) throw new Error('the scanner is busy')
    return job.value.toUpperCase()
  })
  books.work(async (job) => void printed.push(await Array.fromAsync(job.results(), ({ result }) => result)))

  const tx = mq.transaction()
  tx.add(books, 'Numbers', { after: [tx.add(pages, 'one'), tx.add(pages, 'two')] })
  await tx.commit()
  expect(await endings(books)).toEqual({ done: 1, dead: 0 })
  expect(printed).toEqual([['ONE', 'TWO']])
})

program('a document with a dead page is not done without it, and its caller learns that', async (stage) => {
  const { document } = await failDocument(stage)
  await expect(document.result()).rejects.toMatchObject({ code: 'JOB_DEAD' })
})

program('a report is not done with a wrong total if the result of a child is too large', async ({ mq, queue }) => {
  const [reports, regions] = [queue('reports', { maxAttempts: 1 }), queue<number>('regions')]
  regions.work((job) => 'x'.repeat(job.value))
  const totals: number[] = []
  reports.work(async (job) => {
    const texts = await Array.fromAsync(job.results(), ({ result }) => result)
    totals.push(texts.join('').length)
  })

  const tx = mq.transaction()
  tx.add(reports, 'all', { after: [tx.add(regions, 7), tx.add(regions, 8_000_000)] })
  await tx.commit()
  await reports.whenEmpty()
  expect(
    totals.filter((total) => total !== 8_000_007),
    'wrong totals',
  ).toEqual([])
})

program('a failed flow ends when an operator retries both of its queues, and no page is read twice', async (stage) => {
  const { documents, pages, document, read } = await failDocument(stage)

  await documents.retry()
  await pages.retry()
  expect(await document.result()).toBe('ONE TWO THREE')
  expect(read).toEqual(['one', 'three', 'two'])
})

program('a failed flow ends when an operator retries its parent', async (stage) => {
  const { documents, pages, document, read } = await failDocument(stage)

  await documents.retry()
  await untilStill(() => read.length, remoteCall(stage.queue))
  expect(await endings(pages)).toEqual({ done: 3, dead: 0 })
  expect(await document.result()).toBe('ONE TWO THREE')
  expect(read).toEqual(['one', 'three', 'two'])
})

program('an import with a bad row does not overwrite the next import of its customer', async ({ mq, queue }) => {
  const [imports, rows] = [queue<string[]>('imports'), queue<string>('rows')]
  const slowSupplier = gate()
  const prices: string[] = []
  rows.work(
    async (job) => {
      if (job.value === 'bad') return job.fail('it has no price')
      if (job.value === 'old') await slowSupplier.opened
      return prices.push(job.value)
    },
    { concurrency: 5 },
  )
  imports.work(async (job) => {
    if (job.checkpoint !== undefined) return
    const tx = mq.transaction()
    const after = job.value.map((row) => tx.add(rows, row))
    await tx.suspend(job, { after, checkpoint: 'split', exclusive: true }).commit()
  })

  for (const file of [['old', 'bad'], ['new']]) await imports.add(file, { key: 'acme' })
  await expect.poll(() => rows.counts()).toMatchObject({ dead: 1 })
  await untilStill(() => prices.length, remoteCall(queue))
  slowSupplier.open()
  await imports.whenEmpty()
  await rows.whenEmpty()
  expect(prices).toEqual(['old', 'new'])
})

program('the flow of the guide ends if its producer gives it a unique name', async ({ mq, queue }) => {
  const [documents, pages] = [queue<string>('documents'), queue<string>('pages')]
  pages.work((job) => job.value.toUpperCase())
  documents.work(splitInto(pages, mq))

  const document = await documents.add('one,two', { unique: 'document-7' })
  expect(await document.result()).toBe('ONE TWO')
})
