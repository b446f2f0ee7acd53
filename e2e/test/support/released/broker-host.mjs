// Runs one broker after another, as `HostedBroker` asks. Their clock is the one that the test names.
import crypto from 'node:crypto'
import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'

const [now, uptime] = [Date.now, os.uptime]
let [shiftMs, leapMs] = [0, 0]
Date.now = () => now() + shiftMs + leapMs
os.uptime = () => uptime() + leapMs / 1000

/** The callbacks of the password hashes that the test is computing. */
const hashing = new Map()
let hashes = 0
crypto.scrypt = (...args) => {
  hashing.set(++hashes, args.pop())
  process.send({ hash: hashes, args })
}
syncBuiltinESMExports()

const { startBroker } = await import('../../../../apps/broker/dist/program/index.js')
let broker

const COMMANDS = {
  async start({ nowMs, options }) {
    ;[shiftMs, leapMs] = [nowMs - now(), 0]
    broker = await startBroker(options)
    return broker.mqttUrl
  },
  leap: (ms) => void (leapMs += ms),
  stop: () => broker.stop(),
}

process.on('disconnect', () => process.exit())
// An error ends the process, and the test shows what it has printed.
process.on('message', async ({ command, input, hash, bytes }) => {
  if (hash === undefined) return process.send({ answer: await COMMANDS[command](input) })
  hashing.get(hash)(null, bytes)
  hashing.delete(hash)
})
process.send({})
