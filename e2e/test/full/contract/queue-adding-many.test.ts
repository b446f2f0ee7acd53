import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { gomqctlProcess } from '../../support/clients/gomqctl.js'
import { queueWorld, valuesOf } from '../../support/clients/queue-world.js'

test('one HTTP call adds all its jobs or none, and names a bad one', async () => {
  const { mq } = await queueWorld()
  const add = (...jobs: object[]) => admin(mq).jobs.addAll({ queue: 'q', jobs: jobs as never })
  await expect(add({ body: 0 }, { body: 0, priority: 10 })).rejects.toMatchObject({
    message: expect.stringContaining('jobs[1]: priority'),
    jobIndex: 1,
  })
  await expect(add({ body: 0 }, { body: 0, delayMs: 1, deliverAt: 1 })).rejects.toThrow('jobs[1]: a job has')
  await expect(add({ body: 0 }, { body: 0, after: ['0'.repeat(24)] })).rejects.toMatchObject({ code: 'NO_SUCH_JOB' })
  await expect(add(...Array(1001).fill({ body: 0 }))).rejects.toThrow('1 to 1000 jobs')
  const twice = [
    { body: 1, unique: 'n' },
    { body: { a: 2 }, dedupeId: 'd', kind: 'k' },
  ]
  const added = await add(...twice, ...twice)
  expect(added.slice(2)).toEqual(added.slice(0, 2).map(({ id }) => ({ id, isDuplicate: true })))
  expect(await valuesOf(mq.queue('q').jobs())).toEqual([1, { a: 2 }])
})

test('only a new queue with an unseen character in its name gets a warning', async () => {
  const { mq } = await queueWorld()
  const warningOf = async (queue: string) => (await admin(mq).jobs.addToQueue({ queue, body: 1 })).warning
  expect(await warningOf('mail ')).toContain('a space')
  expect(await warningOf('\ufeffmail')).toContain('a byte order mark')
  expect([await warningOf('mail '), await warningOf('my mail')]).toEqual([undefined, undefined])
})

test('gomqctl adds a job for each line, and none if a line is bad', async () => {
  const { mq, broker } = await queueWorld()
  const args = 'jobs add --queue q --lines --json-value --kind k'.split(' ')
  const add = async (input: string) => {
    const { code, stdout, stderr } = await gomqctlProcess({ tcp: new URL(broker.url).host }, args, { input })
    return code === 0 ? stdout : stderr
  }
  const values = Array.from({ length: 1002 }, (_, n) => ({ n }))
  const lines = `\ufeff${values.map((value) => JSON.stringify(value)).join('\r\n')}\r\n\r\n`
  expect(await add(`${lines}{n}`)).toMatch(/line 1004: .*no job was added/)
  expect(await add('')).toBe('')
  expect(await add(lines)).toMatch(/^(\w{24}\n){1002}$/)
  expect(await valuesOf(mq.queue('q').jobs({ kind: 'k' }))).toEqual(values)
  expect(await add(`1\n\n"${'x'.repeat(20_000_000)}"`)).toMatch(/line 3: .*the jobs before line 3 are added/)
})
