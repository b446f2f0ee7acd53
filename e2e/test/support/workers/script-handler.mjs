// The handler of the worker contract for JavaScript. A job's payload is a list of steps: see `Step` in
// `worker-kinds.ts`. `script_worker.py` has the same for Python.
import { existsSync, writeSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'

const DECISIONS = { postpone: [1], nack: [], release: [], fail: ['decided'] }

export default async function runScript(job) {
  const say = (text) => writeSync(1, `${text}\n`)
  const lastCost = job.value.find(([does]) => does === 'chargeAtStop')?.[1]
  for (const [at, [does, argument]] of job.value.entries()) {
    if (at < (job.checkpoint ?? 0)) continue
    if (does === 'say') say(argument)
    else if (does === 'write') await job.write(argument)
    else if (does === 'log') job.log(argument)
    else if (does === 'progress') job.progress(argument)
    else if (does === 'charge') job.charge(argument)
    else if (does === 'decide') await job[argument](...DECISIONS[argument])
    else if (does === 'crash') process.kill(process.pid, 'SIGKILL')
    else if (does === 'sleep') {
      say(`process ${process.pid}`)
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, argument)
    } else if (does === 'save') await job.saveCheckpoint(at + 1)
    else if (does === 'saveLong')
      await job
        .saveCheckpoint('x'.repeat(100_000))
        .catch((error) => (argument === 'fail' ? job.fail(error.message) : Promise.reject(error)))
    else if (does === 'failBefore' && job.attempt < argument)
      throw Object.assign(new Error(`attempt ${job.attempt} of ${job.maxAttempts}`), { code: 'NOT_YET' })
    else if (does === 'postponeOnce' && job.postponements === 0) return job.postpone(1)
    else if (does === 'pauseTwice' && job.postponements < 2)
      return job.postpone(10, argument === 'tenant' ? { wholeTenant: true } : { wholeGroup: true })
    else if (does === 'deadLetter') return job.fail(argument)
    else if (does === 'wait') {
      say('waiting')
      while (!existsSync(argument) && !job.signal.aborted) await sleep(10)
      if (!job.signal.aborted) continue
      // A next attempt that began too early would speak first.
      await sleep(200)
      if (lastCost) job.charge(lastCost)
      return say('stopped')
    } else if (does === 'split') {
      const children = argument.map((value) => ({ queue: job.queue, value }))
      return job.suspend({ children, checkpoint: at + 1 })
    } else if (does === 'poll') {
      return job.suspend({ children: [{ queue: job.queue, value: [], delayMs: 3_600_000 }], checkpoint: at + 1 })
    } else if (does === 'transfer') {
      const children = [{ queue: job.queue, value: [], key: argument }]
      return job.suspend({ children, checkpoint: at + 1, exclusive: true })
    } else if (does === 'collect') {
      const results = []
      for await (const { result } of job.results()) results.push(result)
      return results
    } else if (does === 'return') return argument
    else if (does === 'returnLong') return 'x'.repeat(argument)
  }
}
