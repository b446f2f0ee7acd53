import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { QueueJob } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { z } from 'zod'
import { queueWorld } from '../../support/clients/queue-world.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

function namesOf(object: object): string {
  const names = new Set<string>()
  for (let each = object; each !== Object.prototype; each = Object.getPrototypeOf(each))
    for (const name of Object.getOwnPropertyNames(each)) names.add(name)
  names.delete('constructor')
  return [...names].sort().join(' ')
}

// Each new name may collide with a field that a program assigns. An internal member needs a symbol or a private field.
test('public objects have only these property names, also in a thread', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue('q')
  const handle = await queue.add(1)
  const job = await new Promise<QueueJob>((resolve) => queue.work(resolve))
  const file = join(temporaryDirectory(), 'names.mjs')
  writeFileSync(file, `export default ${namesOf}`)
  const worker = mq.queue('thread').work(file)
  expect(await (await mq.queue('thread').add(1)).result()).toBe(namesOf(job))

  const topic = mq.topic('t', z.number())
  const subscriptions = [
    await mq.subscribe('t'),
    await mq.subscribe('t', { group: 'plain' }),
    await topic.subscribe(),
    await topic.subscribe({ group: 'typed' }),
  ]
  await topic.publish(1)
  const objects: object[] = [mq, queue, handle, job, worker, topic, ...subscriptions]
  objects.push(mq.transaction(), mq.schedules, mq.group('plain'), mq.queues())
  for (const each of subscriptions) objects.push((await each[Symbol.asyncIterator]().next()).value!)
  expect(Object.fromEntries(objects.map((each) => [each.constructor.name, namesOf(each)]))).toMatchInlineSnapshot(`
    {
      "GomqClient": "broker clientId close delayed group isConnected on publish publishAll queue queues request schedule schedules sessionPresent subscribe topic transaction worker writable",
      "Group": "add cancel counts find inWork job jobs name remove resetUsed retry setTenant tenants waiting",
      "GroupMessage": "ack attempt bytes charge extend fail headers isDead isRetained isSettled jobId key nack offset postpone progress qos release reply results signal tenant text timestamp topic value",
      "GroupSubscription": "batches close next settings stop",
      "Job": "cancel complete get group id isDuplicate kind logs output queue remove result retry runNow serveOutput status steps toJSON update watch",
      "Message": "ack bytes headers isRetained key offset qos reply text timestamp topic value",
      "Queue": "add addAll cancel counts delete events find isPaused job jobs kinds name page pause prepare remove resetUsed resume retry schedule schedules set setTenant tenants unpin whenEmpty work workers",
      "QueueJob": "ack attempt bytes call charge checkpoint extend fail headers id isDead isRetained isSettled jobId key kind log maxAttempts nack offset postpone postponements priority progress qos queue release reply results saveCheckpoint signal sleep step suspend tenant text timestamp toJSON topic update value write",
      "QueueSet": "cancel counts job jobs page remove retry",
      "Schedules": "get list page pause remove resume run",
      "Subscription": "batches caughtUp close next unsubscribe",
      "Transaction": "ack add commit publish suspend",
      "TypedGroupMessage": "ack attempt charge extend fail headers isRetained isSettled jobId key nack offset postpone progress qos release reply results signal source tenant timestamp topic value",
      "TypedGroupSubscription": "close next source stop",
      "TypedMessage": "ack headers isRetained key offset qos reply source timestamp topic value",
      "TypedSubscription": "caughtUp close next source unsubscribe",
      "TypedTopic": "at name publish schedule schema subscribe worker",
      "Worker": "close concurrency done isWorking on ready",
    }
  `)
})

test('a program may assign fields, also with the names of internal members', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue('q')
  const fields = { record: 1, held: 2, group: 3, cancel: 4, target: 5, access: 6, isClosed: 7 }
  for (const each of [mq, queue]) expect({ ...Object.assign(each, fields) }).toMatchObject(fields)
  queue.work(async (job) => {
    await Object.assign(job, fields).update({ value: 'saved' })
    return [job.value, Object(job).record]
  })
  const transaction = mq.transaction()
  const job = transaction.add(queue, 1)
  await transaction.commit()
  expect(await job.result()).toEqual(['saved', 1])
  expect(await admin(mq).jobs.get(job.id)).toMatchObject({ state: 'done' })
})
