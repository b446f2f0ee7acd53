import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { parseAdminAddress } from '../../../src/node/admin/admin-address.js'
import { AdminTransport } from '../../../src/node/admin/admin-transport.js'

/** The HTTP address of a broker that tells its version, and answers everything else with an empty list. */
async function brokerOf(version: string) {
  const broker = { version, requests: [] as string[] }
  const server = createServer(({ method, url }, answer) => {
    broker.requests.push(`${method} ${url}`)
    answer.end(JSON.stringify(url === '/version' ? { gomq: broker.version } : { items: [] }))
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => void server.close())
  const addresses = [parseAdminAddress(`http://127.0.0.1:${(server.address() as AddressInfo).port}`)]
  const transport = () => new AdminTransport({ addresses: () => addresses, credentials: {}, isReached: true })
  return { broker, transport }
}

test.for(['0.2.0', '0.12.0'])('a broker of %s gets no call, until it is upgraded', async (version) => {
  const { broker, transport } = await brokerOf(version)
  const refusal = {
    code: 'UNSUPPORTED_VERSION',
    retriable: false,
    message: expect.stringContaining(`${version}, and this client needs 0.13.0 or newer; upgrade the brokers first`),
  }
  await expect(transport().call('listQueues', {})).rejects.toMatchObject(refusal)
  await expect(transport().call('purgeGroup', { name: 'g' })).rejects.toMatchObject(refusal)
  expect(await transport().call('getVersion', {})).toEqual({ gomq: version })
  expect(broker.requests).toEqual(Array(3).fill('GET /version'))
  broker.version = '0.13.0'
  expect(await transport().call('listQueues', {})).toEqual({ items: [] })
})

test.for(['0.13.0', '0.100.0', '1.0.0'])('a broker of %s is asked for its version only once', async (version) => {
  const { broker, transport } = await brokerOf(version)
  await transport().call('listQueues', {})
  await transport().call('listQueues', {})
  expect(broker.requests).toEqual(['GET /version', 'GET /v1/queues', 'GET /v1/queues'])
})
