import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished, vi } from 'vitest'
import { freePort } from './free-port.js'

/** Starts Mosquitto with this configuration, until the test ends. Returns its port. */
export async function startMosquitto(configuration: string): Promise<number> {
  const port = await freePort()
  const directory = await mkdtemp(join(tmpdir(), 'mosquitto-'))
  const file = join(directory, 'mosquitto.conf')
  await writeFile(file, `user root\nlistener ${port} 127.0.0.1\nallow_anonymous true\n${configuration}`)
  const child = spawn('mosquitto', ['-c', file], { stdio: 'ignore' })
  const closed = once(child, 'close')
  onTestFinished(async () => {
    child.kill()
    await closed
    await rm(directory, { recursive: true })
  })
  await vi.waitUntil(() => isListening(port), { interval: 10, timeout: 30_000 })
  return port
}

function isListening(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1', () => resolve(true)).once('error', () => resolve(false))
    socket.once('connect', () => socket.destroy())
  })
}
