import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { parseAllDocuments } from 'yaml'
import { readPage } from '../../support/installing/doc-pages.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

interface ScaledObject {
  readonly advanced: { readonly scalingModifiers: { readonly formula: string } }
  readonly triggers: readonly {
    readonly name: string
    readonly metadata: { readonly url: string; readonly valueLocation: string }
  }[]
}

const PASSWORD = 'a long password'
const { advanced, triggers } = parseAllDocuments(readPage('ops/keda.yaml'))[1]!.toJS().spec as ScaledObject

test('the KEDA example counts the jobs that need a worker, as a user with the role monitor', async () => {
  await using broker = await BrokerProcess.start()
  const call = async (path: string, user: string, body?: object) => {
    const answer = await fetch(broker.httpUrl + path, {
      headers: { authorization: `Basic ${btoa(`${user}:${PASSWORD}`)}`, 'content-type': 'application/json' },
      ...(body && { method: 'POST', body: JSON.stringify(body) }),
    })
    if (!answer.ok) throw new Error(await answer.text())
    return (await answer.json()) as Record<string, number>
  }
  const all = ['#']
  await call('/v1/users', 'admin', { name: 'admin', password: PASSWORD, administer: all, publish: all, subscribe: all })
  await call('/v1/users', 'admin', { name: 'keda', password: PASSWORD, roles: ['monitor'] })
  /** What KEDA computes. */
  const metric = async () => {
    let sum = 0
    for (const term of advanced.scalingModifiers.formula.split(' + ')) {
      const { url, valueLocation } = triggers.find(({ name }) => name === term)!.metadata
      const { pathname, search } = new URL(url)
      sum += (await call(pathname + search, 'keda'))[valueLocation]!
    }
    return sum
  }
  expect(await metric()).toBe(0)

  await using mq = await connect(broker.url, { username: 'admin', password: PASSWORD })
  const emails = mq.queue<string>('emails', { retry: { delaysMs: [3_600_000] } })
  await emails.add('later', { delayMs: 3_600_000 })
  await emails.add('fails')
  await emails.add('runs', { delayMs: 100 })
  // No worker has ever connected.
  await expect.poll(metric).toBe(2)
  await emails.pause()
  await expect.poll(metric).toBe(0)
  await emails.resume()

  let finish = () => {}
  const running = new Promise<void>((resolve) => (finish = resolve))
  const worker = emails.work(({ value }) => (value === 'runs' ? running : Promise.reject(new Error('no such user'))))
  await expect.poll(() => emails.counts()).toMatchObject({ queued: 0, inWork: 1, retrying: 1 })
  await expect.poll(metric).toBe(1)
  finish()
  await worker.close()
  await expect.poll(metric).toBe(0)

  // A retry that becomes due brings a worker back.
  const failing = emails.work(async (job) => void (await Promise.all([job.nack({ delayMs: 2_000 }), emails.pause()])))
  await emails.add('fails again')
  await expect.poll(() => emails.isPaused()).toBe(true)
  await failing.close()
  await emails.resume()
  await expect.poll(metric).toBe(1)
})
