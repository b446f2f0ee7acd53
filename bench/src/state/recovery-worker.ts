// The worker process of `recovery.ts`, with default settings. It prints one byte for each job that it has run.
import { setTimeout as sleep } from 'node:timers/promises'

const [library, address = ''] = process.argv.slice(2)
const concurrency = 20

async function handler(): Promise<void> {
  await sleep(75 + 50 * Math.random())
  process.stdout.write('.')
}

process.stdin.resume().on('end', () => process.exit())
if (library === 'gomq') {
  const { connect } = await import('@gomq/client')
  const mq = await connect(address.split(','))
  mq.queue('bench').work(handler, { concurrency })
} else {
  const { Worker } = await import('bullmq')
  new Worker('bench', handler, { connection: { url: `redis://${address}` }, concurrency }).on('error', () => undefined)
}
