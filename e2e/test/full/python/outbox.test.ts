import { setTimeout } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { freePort } from '@gomq/test-support'
import { missing, pathOf } from '@gomq/test-support/node'
import { expect, test } from 'vitest'
import { ask } from '../../support/clients/sign-on.js'
import { addUser, authorizationOf } from '../../support/clients/users.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { startDatabase } from '../../support/processes/database.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'
import { PYTHON_PACKAGE, startProgram } from '../../support/workers/worker-process.js'

const SHOPS = fileURLToPath(new URL('../../support/outbox', import.meta.url))

/** The job of each order, and the `refusal` of each row of the outbox. */
interface Stored {
  readonly jobs: string[]
  readonly refusals: string[]
}

test.for([
  ['django_shop', 'postgresql'],
  ['django_shop', 'sqlite3'],
  ['sqlalchemy_shop', 'postgresql+psycopg'],
  ['sqlalchemy_shop', 'sqlite'],
  ['async_shop', 'postgresql+asyncpg'],
  ['async_shop', 'sqlite+aiosqlite'],
] as const)('in %s on %s, a job exists exactly if its row commits, through kills', async ([shop, scheme], context) => {
  const python = shop === 'django_shop' ? 'django' : 'sqlalchemy'
  context.skip(missing(python) !== undefined, missing(python))
  await using broker = await BrokerProcess.start()
  const place = scheme.startsWith('sqlite')
    ? `:///${temporaryDirectory()}/shop.db`
    : (await startDatabase(context)).server.url.replace(/^\w+/, '')
  const env = { PYTHONPATH: PYTHON_PACKAGE, GOMQ_URL: broker.httpUrl, DATABASE_URL: scheme + place }
  const start = (...args: string[]) => startProgram(pathOf(python)!, ['-B', ...args], { cwd: SHOPS, env })
  const port = await freePort()
  const get = async <T>(url: string) => (await (await fetch(url)).json()) as T
  const stored = () => get<Stored>(`http://127.0.0.1:${port}`)
  const order = (way: string) =>
    fetch(`http://127.0.0.1:${port}/${way}`, { method: 'POST' }).then((each) => each.json())
  const startServer = async () => {
    const started = start('server.py', shop, `${port}`)
    await expect.poll(stored).toBeDefined()
    return started
  }
  const startWorker = () => (python === 'django' ? start('django_worker.py') : start('-m', 'gomq', 'work', shop))

  // The commit itself sends the row.
  let server = await startServer()
  await expect
    .poll(() => order('commit').then(stored))
    .toSatisfy(({ jobs, refusals }: Stored) => refusals.length < jobs.length)

  const worker = startWorker()
  let isOpen = true
  const load = ['commit', 'rollback', 'savepoint'].map(async (way) => {
    while (isOpen) await Promise.all([order(way).catch(() => {}), setTimeout(100)])
  })
  try {
    await setTimeout(500)
    await broker.kill()
    await order('commit')
    await order('refused')
    for (const restart of [() => broker.restart(), () => worker.kill('SIGKILL')]) {
      server.kill('SIGKILL')
      await server.exitCode
      await restart()
      server = await startServer()
      await setTimeout(500)
    }
    startWorker()
  } finally {
    isOpen = false
    await Promise.all(load)
  }

  await expect.poll(async () => (await stored()).refusals).toEqual([expect.stringContaining('tenant')])
  const jobs: string[] = []
  for (let after: unknown = ''; after !== null;) {
    const url = `${broker.httpUrl}/v1/jobs/list?queue=default${after === '' ? '' : `&after=${after}`}`
    const page = await get<{ items: { id: string }[]; next?: unknown }>(url)
    jobs.push(...page.items.map(({ id }) => id))
    after = page.next ?? null
  }
  expect(jobs.sort()).toEqual((await stored()).jobs)
  const counts = () => get<{ done: number }>(`${broker.httpUrl}/v1/jobs/counts?queue=default`)
  await expect.poll(async () => (await counts()).done).toBeGreaterThan(0)
})

test.for(['django', 'sqlalchemy'] as const)('the outbox of %s passes its cases', async (python, { skip }) => {
  skip(missing(python) !== undefined, missing(python))
  await using broker = await BrokerProcess.start()
  const env = { PYTHONPATH: PYTHON_PACKAGE, GOMQ_URL: broker.httpUrl, FOLDER: temporaryDirectory() }
  const cases = startProgram(pathOf(python)!, ['-B', '-m', 'unittest', `${python}_cases`], { cwd: SHOPS, env })
  expect(await cases.exitCode, cases.stderr).toBe(0)
  expect(cases.stderr).toMatch(/^Ran [1-9]/m)
})

test.for(['password', 'token'])('a job that a worker sends belongs to its producer with a %s', async (by, { skip }) => {
  skip(missing('sqlalchemy') !== undefined, missing('sqlalchemy'))
  await using broker = await BrokerProcess.start()
  const root = { name: 'root', password: await addUser(broker.httpUrl, { name: 'root', administer: ['#'] }) }
  const loginOf = async (user: string, subscribe: string[]) => ({
    user,
    password: await addUser(broker.httpUrl, { name: user, publish: ['pages'], subscribe }, root),
  })
  const [web, worker] = [await loginOf('web', []), await loginOf('worker', ['pages'])]
  const asRoot = { authorization: authorizationOf(root) }
  const { token } = await ask(broker, 'POST /v1/tokens', asRoot, { name: 'deploy', user: 'web' })
  const logins = [by === 'token' ? { token } : web, worker].map((login) => JSON.stringify(login))
  const env = { PYTHONPATH: PYTHON_PACKAGE, GOMQ_URL: broker.httpUrl }
  const args = ['-B', 'two_users.py', `${temporaryDirectory()}/shop.db`, ...logins]
  const program = startProgram(pathOf('sqlalchemy')!, args, { cwd: SHOPS, env })
  expect([await program.exitCode, program.stdout]).toEqual([0, 'queued blocked\n'])
})
