import { effectText } from '@gomq/api'
import { expect, test } from 'vitest'
import { scene } from '../../../harness/queue-scene.js'

test.for([
  ['/v1/jobs/retry', (id: unknown) => ({ id })],
  ['/v1/jobs/retry-all', () => ({ queue: 'books' })],
  ['/v1/groups/redrive', () => ({ name: '$queues/books' })],
] as const)('%s retries the dead children of a parent, and its dry run counts them', async ([path, bodyOf]) => {
  const { add, fail, send, read } = await scene()
  const id = await add({ queue: 'books', after: [await fail('dead', 'down'), await fail('dead', 'down')] })
  const counts = () => Promise.all(['q', 'books'].map((queue) => read(`/v1/jobs/counts?queue=${queue}`)))
  await expect.poll(counts).toMatchObject([{ dead: 2 }, { dead: 1 }])
  expect(effectText(await send('PUT', `${path}?dryRun=true`, bodyOf(id))).sort()).toEqual([
    '1 dead job of the queue books would be queued',
    '2 dead jobs of the queue q would be queued',
  ])
  expect(await counts()).toMatchObject([{ dead: 2 }, { dead: 1 }])
  expect(effectText(await send('PUT', path, bodyOf(id)))).toContain('2 dead jobs of the queue q are queued')
  expect(await counts()).toMatchObject([{ queued: 2 }, { blocked: 1 }])
})
