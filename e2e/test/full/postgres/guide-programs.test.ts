import { spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { text } from 'node:stream/consumers'
import { missing } from '@gomq/test-support/node'
import { PostgresServer } from '@gomq/test-support/postgres'
import pg from 'pg'
import { expect, onTestFinished, test } from 'vitest'
import { blocksOf } from '../../support/installing/doc-blocks.js'
import { readPage } from '../../support/installing/doc-pages.js'
import { LinkedProject } from '../../support/installing/linked-project.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { startDatabase } from '../../support/processes/database.js'
import { embeddedBroker } from '../../support/processes/embedded-broker.js'

const GUIDE_BLOCKS = [...readPage('docs/guides/postgres.md').matchAll(/```js\n(.*?)```/gs)].map(([, code]) => code!)

const PROGRAMS = {
  guide: () => GUIDE_BLOCKS[0]!,
  example: () => readFileSync(new URL('../../../../examples/postgres/dist/main.js', import.meta.url), 'utf8'),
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

test('the two outboxes of the NestJS reference each send to their own cluster', async (context) => {
  const { server } = await startDatabase(context)
  const [video, mail] = [await embeddedBroker(), await embeddedBroker()]
  const block = blocksOf(readPage('docs/reference/nestjs.md')).find((each) => each.text.includes('provideOutbox'))!
  const program = `
    import 'reflect-metadata'
    import { GomqModule } from 'gomq/nestjs'
    import { NestFactory } from '@nestjs/core'
    import pg from '${import.meta.resolve('pg')}'
    const pool = new pg.Pool({ connectionString: '${server.url}' })
    ${block.text}
    const app = await NestFactory.createApplicationContext({
      module: class App {},
      imports: Object.entries({ video: '${video.url}', mail: '${mail.url}' }).map(([name, url]) => GomqModule.forRoot({ name, url })),
      providers: [{ provide: 'PG_POOL', useValue: pool }, ...providers],
    }, { logger: false })
    const tx = await pool.connect()
    for (const name of ['video', 'mail']) app.get(getGomqToken(name)).queue('q').work(() => name)
    for (const name of ['video', 'mail']) {
      const outbox = app.get(name.toUpperCase() + '_OUTBOX')
      await tx.query('begin')
      const job = await outbox.add(tx, { queue: 'q' }, 1)
      await tx.query('commit')
      console.log(await outbox.job(pool, app.get(getGomqToken(name)), job).result())
    }
    process.stdout.write('', () => process.exit())`
  using project = new LinkedProject()
  const child = spawn(process.execPath, ['--input-type=module', '-e', program], { cwd: project.directory })
  onTestFinished(() => void child.kill('SIGKILL'))
  expect(await Promise.all([text(child.stdout), text(child.stderr)])).toEqual(['video\nmail\n', ''])
})
