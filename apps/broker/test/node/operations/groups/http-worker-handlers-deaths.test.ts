import { expect, test } from 'vitest'
import { scene } from '../../../harness/queue-scene.js'

async function deathScene() {
  const parts = await scene()
  await parts.send('PUT', '/v1/groups', { name: '$queues/q', ackTimeoutMs: 2_000, maxAttempts: 1 })
  const deaths = async (more = {}) => (await parts.send('POST', '/v1/jobs/deaths', { queue: 'q', ...more }))['ids']
  const die = async (more = {}) => {
    const id = await parts.add()
    await parts.settle(await parts.take(), 'retry', more)
    return id
  }
  return { ...parts, deaths, die }
}

test('a death that its worker should confirm goes to another one only if it does not, and until one does', async () => {
  const { deaths, die } = await deathScene()
  await die()
  const [heard, first, second] = [
    await die({ confirmsDeath: true }),
    await die({ confirmsDeath: true }),
    await die({ confirmsDeath: true }),
  ]
  expect(await deaths({ heard: [heard, 'f'.repeat(24)] })).toEqual([])
  await expect.poll(() => deaths()).toEqual([first])
  await expect.poll(() => deaths({ heard: [first] })).toEqual([second])
  expect(await deaths()).toEqual([])
  await expect.poll(() => deaths({ max: 9 })).toEqual([second])
})

test('a parent that dies of its child is notified at once, and only its own queue can confirm that', async () => {
  const { add, deaths, die, read } = await deathScene()
  const child = await die()
  const parent = await add({ queue: 'parents', after: [child], settings: { ackTimeoutMs: 1_000 } })
  await read(`/v1/jobs?id=${parent}&waitMs=20000`)
  expect(await deaths({ queue: 'parents', max: 0 })).toEqual([])
  await die({ confirmsDeath: true })
  await deaths({ heard: [parent] })
  expect(await deaths({ queue: 'parents' })).toEqual([parent])
})
