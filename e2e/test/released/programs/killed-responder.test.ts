import { expect } from 'vitest'
import { nodeProgram } from '../../support/processes/node-program.js'
import { program } from '../../support/released/program.js'
import { startProgram } from '../../support/workers/worker-process.js'

program('0.11.0', 'a request with failFast charges a card once although its worker is killed', async (start) => {
  const { broker, mq, clientUrl } = await start()
  const neverReplies = `const mq = await (await import('${clientUrl}')).connect('${broker.url}')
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
