// `npm run demo`: a broker with a throw-away data directory, and the shop at work.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect } from 'gomq'
import { startBroker } from 'gomq/broker'
import { Shop } from '../shop.js'
import { addressesFrom } from './addresses.js'
import { placeOrders } from './customers.js'
import { makeExports } from './exports.js'
import { runFaultyDevices } from './faulty-devices.js'
import { unreliableMailServer } from './mail-server.js'
import { reportTemperatures } from './sensors.js'
import { callWebhooks } from './webhooks.js'

const ending = new AbortController()
// Not `once`: Ctrl-C arrives twice, from the terminal and from npm.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => ending.abort())

const addresses = await addressesFrom(process.argv.slice(2))
const dataDir = mkdtempSync(join(tmpdir(), 'gomq-demo-'))
process.once('exit', () => rmSync(dataDir, { recursive: true, force: true }))

// The broker's warnings about dead letters would push the address out of the terminal.
const broker = await startBroker({ dataDir, ...addresses, options: { 'log-level': 'error' } })
// The failures are meant for the console, not for the terminal.
const shop = await Shop.start({ brokerUrl: broker.url, port: 0, sendMail: unreliableMailServer(), onFailure: () => {} })
const office = await connect(broker.url, { clientId: 'office' })
console.log(`
A small shop is at work. Open the console:

    ${broker.httpUrl}

The queues shop/exports and shop/webhooks have jobs that wait, run and fail.
Search for order-1007: the mail with its invoice fails, and is a dead letter after a few seconds.
The topic fridges/fish/celsius has three subscribers in trouble, and the client scale keeps dropping.
Nothing arrives in fridges/meat/celsius, because its sensor misspells the topic.

Clients connect to ${broker.url}, and devices to ${broker.mqttUrl}. The shop takes orders at ${shop.url}/orders.
Ctrl-C ends the demo and removes its data.`)

await Promise.all([
  placeOrders(shop.url, ending.signal),
  reportTemperatures(broker.mqttUrl!, ending.signal),
  runFaultyDevices(broker.url, broker.mqttUrl!, ending.signal),
  makeExports(office, ending.signal),
  callWebhooks(office, ending.signal),
])
await office.close()
await shop.stop()
await broker.stop()
