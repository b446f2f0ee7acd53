import { connectAsync } from 'mqtt'
import { expect, test } from 'vitest'
import { start } from '../../support/loads/scenario.js'

test('a device whose random ids differ in length has one row in the history', async () => {
  const { broker } = await start({ args: ['--mqtt', '127.0.0.1:0'] })
  const history = async (query = '') => (await fetch(`${broker.httpUrl}/v1/clients/history${query}`)).text()
  for (const random of [0x9c41, 0x3fa, 0xe207, 0x5b]) {
    const clientId = `ESP8266Client-${random.toString(16)}`
    const device = await connectAsync(broker.mqttUrl, { clientId, reconnectPeriod: 0 })
    device.stream.destroy()
    await expect.poll(() => history()).toContain(clientId)
  }
  expect(JSON.parse(await history('?grouped=true')).items).toMatchObject([{ reason: 'lost', ids: 4 }])
})
