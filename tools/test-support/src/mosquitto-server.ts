import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished, vi } from 'vitest'
import { freePort } from './free-port.js'

/** A Mosquitto that keeps its port and its folder over restarts. It ends with the test. */
export interface Mosquitto {
  readonly port: number
  start(): Promise<void>
  /** Sends SIGTERM, so that `persistence true` saves the sessions, and waits for the end. */
  stop(): Promise<void>
}

/** Starts Mosquitto with this configuration, until the test ends. Returns its port. */
export async function startMosquitto(configuration: string): Promise<number> {
  const mosquitto = await prepareMosquitto(configuration)
  await mosquitto.start()
  return mosquitto.port
}

/** A Mosquitto with this configuration that is not started yet. */
export async function prepareMosquitto(configuration: string): Promise<Mosquitto> {
  const port = await freePort()
  const directory = await mkdtemp(join(tmpdir(), 'mosquitto-'))
  const file = join(directory, 'mosquitto.conf')
  await writeFile(file, `user root\nlistener ${port} 127.0.0.1\nallow_anonymous true\n${configuration}`)
  let child: ChildProcess | undefined
  let closed: Promise<unknown> | undefined
  const start = async () => {
    child = spawn('mosquitto', ['-c', file], { cwd: directory, stdio: 'ignore' })
    closed = once(child, 'close')
    await vi.waitUntil(() => isListening(port), { interval: 10, timeout: 30_000 })
  }
  const stop = async () => {
    child?.kill()
    await closed
  }
  onTestFinished(async () => {
    await stop()
    await rm(directory, { recursive: true })
  })
  return { port, start, stop }
}

function isListening(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1', () => resolve(true)).once('error', () => resolve(false))
    socket.once('connect', () => socket.destroy())
  })
}
