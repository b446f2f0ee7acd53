import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { connect } from '@gomq/client'
import { missing } from '@gomq/test-support/node'
import { expect, type TestContext, test } from 'vitest'
import { type Django, manager } from '../../support/django/django-project.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { startDatabase } from '../../support/processes/database.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const DJANGOS = ['django', 'django-backport'] as const

/** A copy of the project, with a broker and a database of its own. */
async function startProject(django: Django, context: TestContext, env: (folder: string) => Record<string, string>) {
  context.skip(missing(django) !== undefined, missing(django))
  const [{ server, pool }, broker] = await Promise.all([startDatabase(context), BrokerProcess.start()])
  context.onTestFinished(() => broker[Symbol.asyncDispose]())
  const folder = temporaryDirectory()
  cpSync(fileURLToPath(new URL('../../support/django', import.meta.url)), folder, { recursive: true })
  const manage = manager(django, { folder, brokerUrl: broker.httpUrl, databaseUrl: server.url, env: env(folder) })
  return { server, pool, broker, folder, manage }
}

test.for(DJANGOS)('the backend passes its tests with %s and a real worker', async (django, context) => {
  const { manage } = await startProject(django, context, (folder) => ({ SHOP_SIGNALS: join(folder, 'signals') }))
  expect(await manage('migrate').exitCode).toBe(0)
  const hooks = ['--setup=shop.extra:set_up', '--around=shop.extra:around']
  const worker = manage('gomq_worker', 'shop.extra', '--queues=default,retried', '--concurrency=2', ...hooks)
  const tests = manage('test')
  const ended = await Promise.race([tests.exitCode, worker.exitCode.then(() => 'the worker has ended')])
  expect(ended, tests.stderr).toBe(0)
  expect(tests.stderr).toMatch(/^Ran [1-9]/m)
  worker.kill('SIGTERM')
  expect(await worker.exitCode).toBe(0)
})

test.for<{ settings: string; hook: string; env: Record<string, string> }>([
  { settings: 'default settings', hook: 'note_death_async', env: {} },
  { settings: 'persistent connections', hook: 'note_death', env: { SHOP_KEEPS_CONNECTIONS: '1' } },
  { settings: 'persistent connections, async', hook: 'note_death_async', env: { SHOP_KEEPS_CONNECTIONS: '1' } },
])('with $settings, no handler or hook fails after a restart of the database', async ({ hook, env }, context) => {
  const { server, pool, broker, manage } = await startProject('django', context, () => env)
  const worker = manage('gomq_worker', '--setup=shop.tasks:connect_early', `--on-dead=shop.tasks:${hook}`)
  await expect.poll(() => worker.stdout).toContain('connected')
  await using mq = await connect(broker.url)
  const kinds = {
    default: ['use_database', 'use_database_async', 'use_database_in_pool'].map((name) => `shop.tasks.${name}`),
    own: ['own_task', 'own_task_async'],
    plain: ['handler', 'handler_async'],
  }
  for (const _ of [1, 2]) {
    await server.restart()
    for (const [queue, ofQueue] of Object.entries(kinds))
      for (const kind of ofQueue)
        expect(await (await mq.queue(queue).add({}, { kind, maxAttempts: 1 })).result(), kind).toBe(1)
    const { id } = await mq.queue('default').add({ args: [1] }, { kind: 'shop.tasks.decline', maxAttempts: 1 })
    await expect.poll(() => worker.stdout).toContain(`${id} is dead 1`)
  }
  const connections = async (sql: string) =>
    (await pool.query('select pid from pg_stat_activity where query = $1', [sql])).rows
  if ('SHOP_KEEPS_CONNECTIONS' in env) expect(await connections('select 1')).not.toEqual([])
  else await expect.poll(() => connections('select 1')).toEqual([])
  await expect.poll(() => connections('select 1 as hook')).toEqual([])
})

test('with --preload, an import may query the database and set up logging', async (context) => {
  const { broker, folder, manage } = await startProject('django', context, () => ({}))
  const early = `import logging
from shop.extra import events
from shop.framework import task
from shop.tasks import query
imported_by = query('select pg_backend_pid()')
logging.getLogger('django').setLevel(7)
@task
def look(): return [query('select pg_backend_pid()') != imported_by, logging.getLogger('django').level, events]`
  writeFileSync(join(folder, 'early.py'), early)
  const worker = manage('gomq_worker', 'early', '--preload', '--max-jobs=1', '--setup=shop.extra:set_up')
  await using mq = await connect(broker.url)
  for (const _ of [1, 2])
    expect(await (await mq.queue('default').add({}, { kind: 'early.look' })).result()).toEqual([true, 7, ['setup']])
  worker.kill('SIGTERM')
  expect(await worker.exitCode).toBe(0)
})

test('with DEBUG, the worker runs changed code, also after a syntax error', async (context) => {
  const { broker, folder, manage } = await startProject('django', context, () => ({ SHOP_DEBUG: '1' }))
  const reloader = manage('gomq_worker')
  try {
    await using mq = await connect(broker.url)
    const version = async () => (await mq.queue('idle').add({}, { kind: 'shop.tasks.version' })).result()
    expect(await version()).toBe('old')
    const file = join(folder, 'shop/tasks.py')
    const code = readFileSync(file, 'utf8')
    const edit = async (text: string) => {
      const start = reloader.stderr.length
      // The reloader misses a change that comes before its first look at the file.
      while (!reloader.stderr.includes('changed, reloading', start)) {
        writeFileSync(file, code.replace("'old'", text))
        await setTimeout(200)
      }
    }
    await edit('(')
    await expect.poll(() => reloader.stderr).toContain('SyntaxError')
    await edit("'new'")
    expect(await version()).toBe('new')
  } finally {
    // SIGKILL would leave the reloader's child running.
    reloader.kill('SIGTERM')
    await reloader.exitCode
  }
})
