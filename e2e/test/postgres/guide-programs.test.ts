import { spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { text } from 'node:stream/consumers'
import { missing } from '@gomq/test-support/node'
import { PostgresServer } from '@gomq/test-support/postgres'
import pg from 'pg'
import { expect, onTestFinished, test } from 'vitest'
import { readPage } from '../support/installing/doc-pages.js'
import { BrokerProcess } from '../support/processes/broker-process.js'

const GUIDE_BLOCKS = [...readPage('docs/guides/postgres.md').matchAll(/```js\n(.*?)```/gs)].map(([, code]) => code!)

const PROGRAMS = {
  guide: () => GUIDE_BLOCKS[0]!,
  example: () => readFileSync(new URL('../../../examples/postgres/dist/main.js', import.meta.url), 'utf8'),
}

function start(program: string, broker: BrokerProcess, server: PostgresServer) {
  const code = program
    .replace("from 'gomq'", "from '@gomq/client'")
    .replace("from 'gomq/postgres'", "from '@gomq/postgres'")
    .replace('gomq://127.0.0.1:9000', broker.url)
  return spawn(process.execPath, ['--input-type=module', '-e', code], {
    cwd: new URL('.', import.meta.url),
    env: { DATABASE_URL: server.url },
    stdio: ['ignore', 'pipe', 'ignore'],
  })
}

test('the programs of the guide bill their orders, and follow a job to its end', async ({ skip }) => {
  if (missing('postgres') !== undefined) skip(missing('postgres'))
  const server = await PostgresServer.start()
  await using broker = await BrokerProcess.start()
  const child = start(`${GUIDE_BLOCKS.join('')}process.stdout.write('ended', () => process.exit())`, broker, server)
  onTestFinished(async () => {
    child.kill('SIGKILL')
    await server.close()
  })
  expect(await text(child.stdout)).toBe('billed order 1\nbilled order 7\nended')
})

test.for(['guide', 'example'] as const)(
  'the %s survives a crash of the database in a handler',
  async (name, { skip }) => {
    if (missing('postgres') !== undefined) skip(missing('postgres'))
    const server = await PostgresServer.start()
    await using broker = await BrokerProcess.start()
    const pool = new pg.Pool({ connectionString: server.url })
    pool.on('error', () => {}).on('connect', (client) => client.on('error', () => {}))
    const count = async (rows: string) => (await pool.query(`select from ${rows}`)).rowCount
    await pool.query('create table orders (id serial); create table invoices (order_id int)')
    // The handler waits for this lock, which the crash releases.
    const holder = await pool.connect()
    await holder.query('begin; lock invoices in share mode')
    const child = start(PROGRAMS[name](), broker, server)
    onTestFinished(async () => {
      child.kill('SIGKILL')
      holder.release(true)
      await pool.end()
      await server.close()
    })
    const hasFailed = () => Boolean(child.exitCode)
    await expect
      .poll(async () => hasFailed() || count("pg_locks where not granted and relation = 'invoices'::regclass"))
      .toBe(1)
    await server.restart()
    await expect.poll(async () => hasFailed() || (await count('invoices')) === 1).toBe(true)
    expect(hasFailed()).toBe(false)
  },
)
