import { spawn } from 'node:child_process'
import { closeSync, openSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { connect } from '@gomq/client'
import { describe, expect, test } from 'vitest'
import { BROKER_MAIN, BrokerProcess } from '../../support/processes/broker-process.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const fileOf = (path: string) => fileURLToPath(new URL(path, import.meta.url))
const BECOME = fileOf('../../../../tools/become.mjs')

/** Options for a broker on Linux whose system calls behave as on another system. */
const like = (system: string) => ({
  nodeArgs: ['--import', fileOf('../../support/faults/other-system.mjs')],
  env: { LIKE_SYSTEM: system },
})

/** The values that the broker has stored in the topic `a`. */
async function stored(broker: BrokerProcess, count: number): Promise<unknown[]> {
  await using mq = await connect(broker.url)
  const subscription = await mq.subscribe('a', { from: 'earliest' })
  const values: unknown[] = []
  for await (const { value } of subscription) if (values.push(value) === count) break
  return values
}

describe.each(['darwin', 'win32'])('with the system calls of %s', (system) => {
  test('a broker keeps acknowledged messages over kill -9 while other programs read its files, and a second broker cannot use its directory', async () => {
    await using broker = await BrokerProcess.start({ ...like(system), args: ['--segment-bytes', '65536'] })
    const values = Array.from({ length: 40 }, (_, i) => `${i} ${'x'.repeat(20_000)}`)
    const publish = async (some: readonly string[]) => {
      await using mq = await connect(broker.url)
      for (const value of some) await mq.publish('a', value, { qos: 1 })
    }
    // Keeps the checkpoint open. Each new segment replaces this file.
    const checkpoint = openSync(join(broker.dataDirectory, 'checkpoint'), 'r')
    const published = publish(values.slice(0, 20))
    await sleep(300)
    closeSync(checkpoint)
    await published
    const second = BrokerProcess.prepare({ ...like(system), dataDirectory: broker.dataDirectory })
    await expect(second.restart()).rejects.toThrow(`is used by process ${broker.pid}`)
    await broker.kill()
    await broker.restart()
    await publish(values.slice(20))
    await broker.kill()
    await broker.restart()
    expect(await stored(broker, values.length)).toEqual(values)
  })
})

describe('with the system calls of Windows', () => {
  test('Ctrl-C and the closing of the console window stop the broker in an orderly way', async () => {
    const directory = temporaryDirectory()
    // Closing the window sends SIGHUP. On other systems SIGHUP makes the broker read this file again.
    const users = join(directory, 'users.json')
    writeFileSync(users, JSON.stringify({ roles: [{ name: 'device', publish: ['#'] }] }))
    for (const signal of ['SIGINT', 'SIGHUP'] as const) {
      await using broker = await BrokerProcess.start({ ...like('win32'), args: ['--users-file', users] })
      process.kill(broker.pid, signal)
      expect(await broker.ended).toBe(0)
      expect(broker.stderr).toContain('"msg":"stopped"')
    }
  })

  test('after `npm start`, Ctrl-C reaches the broker once, and npm start waits until the broker has ended', async () => {
    const directory = temporaryDirectory()
    const flags = ['--data-dir', directory, '--tcp', '127.0.0.1:0', '--http', 'off', '--mqtt', 'off']
    const program = `const { become } = await import(${JSON.stringify(BECOME)}); become(${JSON.stringify([BROKER_MAIN, ...flags])}, process.env)`
    const { nodeArgs, env } = like('win32')
    // The processes of this group stand for those in one console window.
    const start = spawn(process.execPath, [...nodeArgs, '--input-type=module', '-e', program], {
      env: { ...process.env, ...env },
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    let stderr = ''
    start.stderr.on('data', (chunk: Buffer) => (stderr += chunk.toString()))
    const ended = new Promise((resolve) => start.once('exit', resolve))
    await new Promise((resolve) => start.stdout.once('data', resolve))
    process.kill(-start.pid!, 'SIGINT')
    expect(await ended).toBe(0)
    expect(stderr).toContain('"msg":"stopped"')
  })
})
