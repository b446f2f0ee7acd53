import { expect, test } from 'vitest'
import { CLIENT_URL, start } from '../../support/loads/scenario.js'
import { nodeProgram } from '../../support/processes/node-program.js'
import { startProgram } from '../../support/workers/worker-process.js'

test('a request with failFast charges a card once although its worker is killed', async () => {
  const { broker, mq } = await start()
  const neverReplies = `const mq = await (await import('${CLIENT_URL}')).connect('${broker.url}')
    await mq.worker('charge', { group: 'billing' }, () => new Promise(() => console.log('charged'))).ready
    console.log('ready')`
  const first = startProgram(nodeProgram(), ['--input-type=module', '-e', neverReplies], {})
  await expect.poll(() => first.stdout).toContain('ready')
  const request = mq.request('charge', 'ann', { failFast: true })
  await expect.poll(() => first.stdout).toContain('charged')

  const chargedBySecond: unknown[] = []
  await mq.worker('charge', { group: 'billing' }, (each) => {
    chargedBySecond.push(each.value)
    return each.reply('paid')
  }).ready
  first.kill('SIGKILL')

  await expect(request).rejects.toMatchObject({ code: 'RESPONDER_FAILED' })
  await mq.request('charge', 'bob', { failFast: true })
  expect(chargedBySecond).toEqual(['bob'])
})
