import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { connect } from '@gomq/client'
import { expect, onTestFinished, test } from 'vitest'
import { BROKER_MAIN, BrokerProcess, missingFrom } from '../../support/processes/broker-process.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

test('a broker that is started without the flags of the collector adds them, and keeps its process id', async () => {
  const args = [
    '--data-dir',
    temporaryDirectory(),
    '--tcp',
    '127.0.0.1:0',
    '--http',
    '127.0.0.1:0',
    '--mqtt',
    'off',
    '--memory-bytes',
    '256MiB',
  ]
  const child = spawn(process.execPath, [BROKER_MAIN, ...args])
  onTestFinished(() => void child.kill('SIGKILL'))
  expect(String(await once(child.stdout, 'data'))).toContain('gomq ready')
  const commandLine = readFileSync(`/proc/${child.pid}/cmdline`, 'utf8').split('\0')
  const { flags } = missingFrom({ execArgv: [], args, env: process.env })
  expect(commandLine).toEqual([process.execPath, ...flags, BROKER_MAIN, ...args, ''])
  expect(readFileSync(`/proc/${child.pid}/environ`, 'utf8')).toContain('MALLOC_ARENA_MAX=2')
})

test('SIGUSR1 neither opens the debugger nor ends the broker', async () => {
  await using broker = await BrokerProcess.start({ nodeArgs: ['--inspect-port=127.0.0.1:0'] })
  process.kill(broker.pid, 'SIGUSR1')
  await using mq = await connect(broker.url)
  for (let i = 0; i < 20; i++) await mq.publish('a', 'b')
  expect(broker.stderr).not.toContain('Debugger')
})

test('a broker with a small heap runs at most one full collection for each 32 MiB that are published', async () => {
  await using broker = await BrokerProcess.start({ nodeArgs: ['--trace-gc', '--trace-gc-nvp'] })
  await using mq = await connect(broker.url)
  const values = Array.from({ length: 4096 }, () => new Uint8Array(1024))
  const portions = 48
  for (let i = 0; i < portions; i++) await mq.publishAll('load', values)
  const marked = broker.printed.filter((line) => line.includes('"gc":"mc"'))
  expect(marked.length).toBeLessThanOrEqual((portions * 4) / 32)
  expect(
    broker.printed.some((line) => line.includes('"gc":"s"')),
    'the broker tells of its collections',
  ).toBe(true)
})
