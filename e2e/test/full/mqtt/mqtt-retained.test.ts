import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { connect as connectNative } from '@gomq/client'
import type { MqttClient } from 'mqtt'
import { expect, onTestFinished, test } from 'vitest'
import { isLong } from '../../support/campaign.js'
import { connectMqtt } from '../../support/clients/mqtt-client.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

const TOPICS = isLong ? 1_000_000 : 5_000
/** How long another client publishes before the subscription, to measure the usual latency on this machine. */
const QUIET_MS = isLong ? 10_000 : 300
/** How often the process checks whether it was suspended. */
const TICK_MS = 5
/**
 * The longest time that another client may wait. A broker that did all of the work in one turn would take seconds for a
 * million topics. With few topics the difference would not show.
 */
const WAIT_MS_MAX = isLong ? 1000 : Number.POSITIVE_INFINITY

/** Publishes a retained message to each topic. */
async function retain(url: string): Promise<void> {
  await using native = await connectNative(url, { publishTimeoutMs: 600_000 })
  let last: Promise<unknown> = Promise.resolve()
  for (let i = 0; i < TOPICS; i++) {
    last = native.publish(`site/${i % 1000}/device${Math.floor(i / 1000)}/temp`, `${i}`, { retain: true })
    last.catch(() => undefined)
    if (i % 64 === 0) await native.writable()
  }
  await last
}

/**
 * Measures how long this process was not running. On a busy machine other processes run in its place, and messages that
 * arrive meanwhile seem late.
 */
class Stillness implements Disposable {
  #lastMs = performance.now()
  #pausedMs = 0
  readonly #ticker = setInterval(() => {
    this.#pausedMs = this.pausedMs
    this.#lastMs = performance.now()
  }, TICK_MS)

  get pausedMs(): number {
    return this.#pausedMs + Math.max(0, performance.now() - this.#lastMs - 2 * TICK_MS)
  }

  [Symbol.dispose](): void {
    clearInterval(this.#ticker)
  }
}

/**
 * Publishes one message after the other until `work` is done.
 * @returns how long each message waited for its acknowledgement, in ascending order
 */
async function waitsDuring(client: MqttClient, work: Promise<unknown>): Promise<number[]> {
  using stillness = new Stillness()
  let isOver = false
  const watched = work.finally(() => (isOver = true))
  const waits: number[] = []
  while (!isOver) {
    const sentMs = performance.now() - stillness.pausedMs
    await client.publishAsync('others', 'x', { qos: 1 })
    waits.push(performance.now() - stillness.pausedMs - sentMs)
    await sleep(2)
  }
  await watched
  return waits.sort((a, b) => a - b)
}

/**
 * Subscribes to `#` in another process, so that its work does not block this one.
 * @returns the number of retained messages that arrived
 */
async function readAll(url: string, qos: number): Promise<number> {
  const program = `
    import mqtt from 'mqtt'
    const topics = new Set()
    const client = mqtt.connect(${JSON.stringify(url)}).on('connect', () => client.subscribe('#', { qos: ${qos} }))
    client.on('message', (topic, _, { retain }) => {
      if (!retain) return
      if (topics.has(topic)) throw new Error(topic + ' came twice')
      if (topics.add(topic).size === ${TOPICS}) client.end(true, () => console.log(topics.size))
    })`
  const child = spawn(process.execPath, ['--input-type=module', '-e', program], {
    cwd: import.meta.dirname,
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  onTestFinished(() => void child.kill('SIGKILL'))
  const lines: string[] = []
  createInterface({ input: child.stdout }).on('line', (line) => lines.push(line))
  await once(child, 'close')
  return Number(lines[0])
}

function report(what: string, waits: readonly number[]): void {
  const at = (share: number) => waits[Math.floor(share * (waits.length - 1))]!.toFixed(1)
  console.log(
    `${what}: ${waits.length} publishes of another client waited ${at(0.5)} ms, p99 ${at(0.99)}, longest ${at(1)}`,
  )
}

test(`while a subscriber to # gets ${TOPICS} retained messages, other clients do not wait`, async () => {
  await using broker = await BrokerProcess.start({ args: ['--mqtt', '127.0.0.1:0'] })
  await retain(broker.url)
  const other = await connectMqtt(broker.mqttUrl)
  report('nobody subscribes', await waitsDuring(other, sleep(QUIET_MS)))
  for (const qos of [0, 1]) {
    const beganMs = performance.now()
    const reading = readAll(broker.mqttUrl, qos)
    const waits = await waitsDuring(other, reading)
    report(`QoS ${qos}, ${((performance.now() - beganMs) / 1000).toFixed(1)} s`, waits)
    expect(await reading).toBe(TOPICS)
    expect(waits.at(-1)).toBeLessThan(WAIT_MS_MAX)
  }
  console.log(`broker at most ${Math.round(broker.rssMaxMiB)} MiB`)
})
