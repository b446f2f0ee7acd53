import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from '@gomq/client'
import { describe, expect, test } from 'vitest'
import { TESTED } from '../../releases/versions.js'
import { blocksOf } from '../support/installing/doc-blocks.js'
import { BrokerProcess } from '../support/processes/broker-process.js'
import { hasArchive, levelOf, Release, unpack } from '../support/released/release.js'
import { temporaryDirectory } from '../support/temporary-directory.js'
import { type Step, shownOutput } from '../support/workers/worker-kinds.js'
import { PYTHON_PACKAGE, skipWithoutPython, startPythonFile } from '../support/workers/worker-process.js'

skipWithoutPython()

describe.for(
  TESTED.filter((version) => hasArchive(version, 'python')).flatMap((version) => [
    [version, 'its', 'the current'] as const,
    [version, 'the current', 'its'] as const,
  ]),
)('release %s, with %s Python package and %s broker', ([version, ofPackage, ofBroker]) => {
  /** Starts a program from the release's pages and tests. */
  function programsOf(): { read(path: string): string; start: typeof startPythonFile } {
    const folder = temporaryDirectory()
    for (const archive of ['usage', 'python']) unpack(version, archive, folder)
    const PYTHONPATH = ofPackage === 'its' ? folder : PYTHON_PACKAGE
    return {
      read: (path) => readFileSync(join(folder, path), 'utf8'),
      start: (program, env) => startPythonFile(program, { PYTHONPATH, ...env }),
    }
  }
  const startBroker = ({ broker }: Release) =>
    BrokerProcess.start(ofBroker === 'its' ? { main: broker, args: ['--mqtt', 'off'] } : {})

  test('the programs of its guide print what their comments say', async () => {
    using release = new Release(version)
    await using broker = await startBroker(release)
    const { read, start } = programsOf()
    const programs = blocksOf(read('docs/guides/python.md')).filter(({ language }) => language === 'python')
    expect(programs).not.toEqual([])
    for (const { text } of programs) {
      const python = start(text.replace('http://127.0.0.1:8000', broker.httpUrl))
      if (text.includes('.work(')) continue
      expect(await python.exitCode, python.stderr).toBe(0)
      expect(python.stdout.trim().split(/ *\n/)).toEqual(text.match(/(?<=\) {2}# ).*/g))
    }
  })

  test('its worker retries, postpones, fails, charges and hands over its jobs', async () => {
    using release = new Release(version)
    await using broker = await startBroker(release)
    await using mq = await connect(broker.url)
    const rate = { count: 1000, perMs: 86_400_000, burst: 1000, costPerJob: 10 }
    const queue = mq.queue<readonly Step[]>('scripts', { maxAttempts: 3, retry: { delaysMs: [0] }, tenants: { rate } })
    const { read, start } = programsOf()
    const WORKER = JSON.stringify({ httpUrls: [broker.httpUrl], queue: queue.name, concurrency: 1, closeTimeoutMs: 1 })
    const retried = await queue.add([['postponeOnce'], ['write', 'a'], ['save'], ['failBefore', 2], ['write', 'b']])
    const failed = await queue.add([['giveUp', 'no such file']])
    const charged = await queue.add([['charge', 70]], { tenant: 'acme' })
    const worker = start(read('e2e/test/support/workers/script_worker.py'), { WORKER })
    await Promise.all([retried.result(), charged.result()])
    expect(await retried.status()).toMatchObject({ attempt: 2 })
    expect(await shownOutput(retried.output())).toMatchObject({ text: 'ab' })
    await expect(failed.result()).rejects.toThrow('no such file')
    expect(await queue.tenants({ tenant: 'acme' })).toMatchObject([{ used: 70 }])

    const waiting = await queue.add([['save'], ['wait', 'no-such-file']])
    await expect.poll(() => worker.stdout).toContain('waiting')
    worker.kill('SIGTERM')
    expect(await worker.exitCode).toBe(0)
    queue.work(({ attempt, checkpoint }) => ({ attempt, checkpoint }))
    expect(await waiting.result()).toEqual({ attempt: 1, checkpoint: 1 })
  })
})

// Earlier brokers lack the routes that the package calls.
test.for(TESTED.filter((version) => levelOf(version) >= 5 && !hasArchive(version, 'python')))(
  'the Python package says that the broker of release %s is too old',
  async (version) => {
    using release = new Release(version)
    await using broker = await BrokerProcess.start({ main: release.broker, args: ['--mqtt', 'off'] })
    const python = startPythonFile(`import gomq\ngomq.connect('${broker.httpUrl}').queue('scans').add(1).result()`)
    expect(await python.exitCode).toBe(1)
    expect(python.stderr).toContain('upgrade the broker')
  },
)
