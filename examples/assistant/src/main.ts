import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { connect } from 'gomq'
import { startBroker } from 'gomq/broker'
import { History } from './history.js'
import { queuesOf } from './queues.js'
import { createChatServer } from './server.js'
import { runTurn, type TurnJob } from './turn.js'

const { GOMQ_URL, PORT = '3000', DATA_DIR = 'assistant-data' } = process.env

const broker = GOMQ_URL === undefined ? await startBroker({ dataDir: join(DATA_DIR, 'broker') }) : undefined
const mq = await connect(GOMQ_URL ?? broker!.url)
const queues = queuesOf(mq)
const services = { queues, history: new History(join(DATA_DIR, 'history')) }

const server = createChatServer(services)
await once(server.listen(Number(PORT), '127.0.0.1'), 'listening')
const workers = [
  queues.turns.work((job: TurnJob) => runTurn(job, services), { concurrency: 100, timeoutMs: 300_000 }),
  queues.approvals.work(() => 'timed out'),
]
console.log(`The assistant is at http://127.0.0.1:${(server.address() as AddressInfo).port}`)

// Not `once`: Ctrl-C arrives twice, from the terminal and from npm.
await new Promise((resolve) => process.on('SIGINT', resolve).on('SIGTERM', resolve))
server.close()
// Streams would keep the server open. The pages reconnect, and go on where they were.
server.closeAllConnections()
await Promise.all(workers.map((worker) => worker.close({ timeoutMs: 10_000 })))
await mq.close()
await broker?.stop()
