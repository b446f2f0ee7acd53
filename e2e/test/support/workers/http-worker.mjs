// A worker of the worker contract that has only `fetch`, and follows the manual's rules for HTTP workers.
import { setTimeout as sleep } from 'node:timers/promises'
import runScript from './script-handler.mjs'

const { httpUrls, queue, concurrency, timeoutMs, closeTimeoutMs } = JSON.parse(process.env.WORKER)
const HANDED_OVER = { outcome: 'returned', handOver: true }
const running = new Set()
let isClosing = false

async function request(method, path, fields) {
  const headers = { 'content-type': 'application/json' }
  for (;;) {
    const [url] = httpUrls
    const sending = fetch(`${url}/v1/${path}`, { method, headers, body: JSON.stringify(fields) })
    const answer = await sending.then((response) => response.json()).catch(() => ({ status: 503 }))
    if (answer.status === undefined) return answer
    if (answer.status !== 503 && answer.code !== 'OUTCOME_UNKNOWN')
      throw Object.assign(new Error(answer.detail), answer)
    if (httpUrls[0] === url) httpUrls.push(httpUrls.shift())
    await sleep(100)
  }
}

async function run({ id, receipt, runsOnce, attemptTimeoutMs = timeoutMs, ...item }) {
  const controller = new AbortController()
  let [sequence, decided, isSuspended, reports] = [0, undefined, false, Promise.resolve()]
  let cost
  const stop = (outcome) => {
    decided ??= outcome
    controller.abort()
  }
  const extend = async (fields) => {
    const { items } = await request('POST', 'groups/extend', { receipts: [receipt], ...fields })
    if (!items[0].ok) stop({ outcome: 'returned' })
  }
  const job = {
    ...{ queue, postponements: 0, ...item, signal: controller.signal },
    log: (line) => (reports = reports.then(() => extend({ log: [line] }))),
    progress: (progress) => (reports = reports.then(() => extend({ progress }))),
    charge(more) {
      cost = (cost ?? 0) + more
      // The first charge comes at once, and the others with the outcome.
      if (cost === more) reports = reports.then(() => extend({ cost }))
    },
    postpone: (delayMs, pauses) => (decided ??= { outcome: 'returned', delayMs, ...pauses }),
    nack: () => (decided ??= { outcome: 'retry' }),
    release: () => (decided ??= { outcome: 'returned' }),
    fail: (reason) => (decided ??= { outcome: 'dead', reason }),
    async write(chunk) {
      sequence = (await request('POST', 'jobs/output', { id, receipt, sequence, chunks: [chunk] })).sequence
    },
    async saveCheckpoint(checkpoint) {
      await request('PUT', 'jobs/update', { id, receipt, checkpoint, sequence }).catch((error) => {
        if (error.code === 'MESSAGE_TOO_LARGE') decided = { outcome: 'dead', reason: error.message }
        throw error
      })
      if (isClosing && !runsOnce) stop(HANDED_OVER)
      controller.signal.throwIfAborted()
    },
    async suspend({ children: given, checkpoint, exclusive }) {
      const children = given.map(({ value, ...child }) => ({ ...child, body: value }))
      await request('POST', 'jobs/suspend', { receipt, children, checkpoint, exclusive, sequence, cost }).catch(
        (error) => {
          if (error.code === 'INVALID_ARGUMENT') stop({ outcome: 'dead', reason: error.message })
          throw error
        },
      )
      isSuspended = true
    },
    async *results() {
      for (const child of (await request('GET', `jobs/children?id=${id}&partial=true`)).children) {
        const lacksResult = child.state === 'done' && child.code !== null
        if (lacksResult) stop({ outcome: 'dead', reason: `job ${child.id} is done, but has no result: ${child.error}` })
        yield child
      }
    },
  }
  const keeping = setInterval(extend, 300)
  const late = { outcome: 'retry', reason: `the handler did not end within ${attemptTimeoutMs} ms` }
  const limit = attemptTimeoutMs && setTimeout(stop, attemptTimeoutMs, late)
  running.add(stop)
  const own = await runScript(job).then(
    (result) => ({ outcome: 'done', result, sequence }),
    ({ message, code }) => ({ outcome: 'retry', reason: message, code, lacksRoom: /no room/.test(message) }),
  )
  running.delete(stop)
  clearTimeout(limit)
  await reports
  const settle = async (fields) =>
    (await request('POST', 'groups/settle', { items: [{ receipt, cost, ...fields }] })).items[0]
  if (!isSuspended) await settle(decided ?? own)
  clearInterval(keeping)
}

process.once('SIGTERM', () => {
  isClosing = true
  console.log('closing')
  const stopAll = () => {
    for (const stop of running) stop(HANDED_OVER)
  }
  setTimeout(stopAll, closeTimeoutMs).unref()
})

async function work() {
  while (!isClosing) {
    const [item] = (await request('POST', 'groups/take', { queue, waitMs: 300, graceMs: 60_000 })).items
    if (item !== undefined && !isClosing) await run(item)
    else if (item !== undefined) {
      const outcome = item.runsOnce ? { outcome: 'returned' } : HANDED_OVER
      await request('POST', 'groups/settle', { items: [{ receipt: item.receipt, ...outcome }] })
    }
  }
}

await Promise.all(Array.from({ length: concurrency }, work))
