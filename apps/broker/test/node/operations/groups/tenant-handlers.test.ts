import { expect, test } from 'vitest'
import { startBroker } from '../../../harness/broker-process.js'
import { put } from '../../../harness/http-client.js'

const name = '$queues/q'
const BUDGET = { count: 1000, perMs: 86_400_000, burst: 1000, costPerJob: 250 }

test("a tenant's budget stays one if a change gives only its count and period, and a given burst counts", async () => {
  const broker = await startBroker()
  await put(broker, '/v1/groups', { name, tenants: { by: 'key', rate: BUDGET } })
  const burstAfter = async (tenant: string, change: object) => {
    const { json } = await put(broker, '/v1/groups/tenants', { name, tenant, rate: { ...BUDGET, ...change } })
    return (json['rate'] as typeof BUDGET).burst
  }
  expect(await burstAfter('a', { count: 2000 })).toBe(1000)
  expect(await burstAfter('a', { count: 3000, burst: undefined, costPerJob: undefined })).toBe(3000)
  expect(await burstAfter('b', { count: 2000, burst: 500 })).toBe(500)
  expect(await burstAfter('b', { count: 3000, burst: 500 })).toBe(500)
  expect(await burstAfter('c', { count: 2000, perMs: 60_000 })).toBe(1000)
})
