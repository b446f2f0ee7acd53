// A Node.js worker of the worker contract. With the argument `thread`, its handler runs in threads.
import { connect } from '@gomq/client'
import runScript from './script-handler.mjs'

const { urls, queue, concurrency, timeoutMs, closeTimeoutMs } = JSON.parse(process.env.WORKER)
const mq = await connect(urls)
const handler = process.argv[2] === 'thread' ? new URL('script-handler.mjs', import.meta.url) : runScript
const worker = mq.queue(queue).work(handler, { concurrency, timeoutMs })
process.once('SIGTERM', async () => {
  const closing = worker.close({ timeoutMs: closeTimeoutMs })
  console.log('closing')
  await closing
  await mq.close()
})
