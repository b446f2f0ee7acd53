import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { freePort } from '@gomq/test-support'
import { temporaryDirectory } from '../temporary-directory.js'
import { until } from '../until.js'

/** Starts an empty Redis on a free port. */
export async function startRedis(): Promise<AsyncDisposable & { readonly url: string }> {
  const port = await freePort()
  const child = spawn('redis-server', ['--bind', '127.0.0.1', '--port', `${port}`, '--dir', temporaryDirectory()])
  const ended = once(child, 'exit')
  let log = ''
  child.stdout.on('data', (chunk: Buffer) => (log += chunk.toString()))
  await until('Redis is ready', async () => log.includes('Ready to accept connections'))
  return {
    url: `redis://127.0.0.1:${port}`,
    [Symbol.asyncDispose]: async () => {
      child.kill('SIGKILL')
      await ended
    },
  }
}
