import { cpSync, writeFileSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { missing, pathOf } from '@gomq/test-support/node'
import { expect, test } from 'vitest'
import { BROKER_MAIN } from '../../support/processes/broker-process.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'
import { PYTHON_PACKAGE, skipWithoutPython, startProgram, startPython } from '../../support/workers/worker-process.js'

skipWithoutPython()

/** A folder with the files of the wheel `gomq-broker`. python-install.test.ts builds the real one. */
function projectWithBroker(): string {
  const project = temporaryDirectory()
  for (const path of ['bin', 'dist/program', 'package.json'])
    cpSync(join(dirname(BROKER_MAIN), '..', path), join(project, 'gomq_broker', path), { recursive: true })
  writeFileSync(join(project, 'gomq_broker/__init__.py'), '')
  return project
}

test('python -m gomq broker is the broker, and a client finds it in GOMQ_URL', async () => {
  const listeners = ['--tcp', '127.0.0.1:0', '--http', '127.0.0.1:0', '--mqtt', 'off']
  const broker = startPython(['-m', 'gomq', 'broker', ...listeners], { cwd: projectWithBroker() })
  await expect.poll(() => broker.stdout, { timeout: 30_000 }).toContain('gomq ready')
  const program = "import gomq; print(gomq.connect().queue('q').add(1).status().state)"
  const client = startPython(['-c', program], { env: { GOMQ_URL: `http://${/http=(\S+)/.exec(broker.stdout)![1]}` } })
  expect([await client.exitCode, client.stdout]).toEqual([0, 'queued\n'])
  broker.kill('SIGTERM')
  expect(await broker.exitCode).toBe(0)
})

test('without the wheel or Node.js, or with an address that is not HTTP, the error says what to do', async () => {
  const runs = [
    startPython(['-m', 'gomq', 'broker', '--help'], { cwd: temporaryDirectory() }),
    startPython(
      [
        '-c',
        "import runpy, shutil; shutil.which = lambda *_, **__: None; runpy.run_module('gomq', run_name='__main__')",
        'broker',
        '--help',
      ],
      { cwd: projectWithBroker() },
    ),
    startPython(['-c', 'import gomq; gomq.connect()'], { env: { GOMQ_URL: 'http://127.0.0.1:0' } }),
  ]
  expect(await Promise.all(runs.map((run) => run.exitCode))).toEqual([1, 1, 1])
  expect(runs.map((run) => run.stderr)).toEqual(
    [/install the wheel/, /nodejs\.org/, /GOMQ_URL: .* is not a broker's HTTP/].map((text) =>
      expect.stringMatching(text),
    ),
  )
})

test("the fixture gives each test an empty broker, which a module's client and a worker follow", async ({ skip }) => {
  skip(missing('pytest') !== undefined, missing('pytest'))
  const cwd = projectWithBroker()
  writeFileSync(
    join(cwd, 'tasks.py'),
    `import gomq
shop = gomq.connect().queue('shop')
@shop.task
def double(number: int) -> int: return 2 * number`,
  )
  writeFileSync(
    join(cwd, 'test_shop.py'),
    `import subprocess, sys, pytest
from tasks import double
@pytest.mark.parametrize('number', [1, 2])
def test_double(gomq_url, number):
    job = double.using(dedupe_id='same').enqueue(number)
    with subprocess.Popen([sys.executable, '-m', 'gomq', 'work', 'tasks']) as worker:
        try: assert job.result(30) == 2 * number
        finally: worker.terminate()`,
  )
  const env = { PYTHONPATH: [PYTHON_PACKAGE, cwd].join(delimiter), GOMQ_URL: 'http://127.0.0.1:1', GOMQ_CONFIG: 'none' }
  const pytest = startProgram(pathOf('pytest')!, ['-B', '-m', 'pytest', '-p', 'gomq._pytest_plugin'], { cwd, env })
  expect([await pytest.exitCode, pytest.stdout]).toEqual([0, expect.stringContaining('2 passed')])
})
