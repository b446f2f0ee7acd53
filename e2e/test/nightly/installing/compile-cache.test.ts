import { cpSync, mkdirSync, readdirSync, readFileSync, statSync, symlinkSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { finish } from '../../support/installing/packed-project.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const ROOT = fileURLToPath(new URL('../../../..', import.meta.url))
const DOCKERFILE = readFileSync(join(ROOT, 'apps/broker/Dockerfile'), 'utf8').replaceAll('\\\n', '')
const DEBUG = { NODE_DEBUG_NATIVE: 'COMPILE_CACHE' }

/** The names of the files that Node.js has taken from the cache, according to its debug output. */
const cachedIn = (stderr: string) => [...stderr.matchAll(/cache for .*\/(\S+) was accepted/g)].map(([, name]) => name)

test("the image's last step fills the caches, its programs read them, and other users can only read them", async () => {
  const image = temporaryDirectory()
  for (const path of ['broker/dist/program', 'gomqctl/dist/gomqctl.js', 'gomqctl/dist/compile-cache.js'].concat(
    ['broker', 'gomqctl'].flatMap((app) => [`${app}/bin`, `${app}/package.json`]),
  ))
    cpSync(join(ROOT, 'apps', path), join(image, path), { recursive: true })
  mkdirSync(join(image, 'bin'))
  symlinkSync(join(image, 'gomqctl/bin/gomqctl.js'), join(image, 'bin/gomqctl'))
  const env = {
    PATH: [join(image, 'bin'), dirname(process.execPath), process.env['PATH']].join(delimiter),
    GOMQ_READY_FILE: join(image, 'ready'),
  }
  const step = [...DOCKERFILE.matchAll(/^RUN (.*)/gm)].at(-1)![1]!.replace('/broker/', `${image}/broker/`)
  expect(await finish('sh', ['-c', `umask 0; ${step}`], image, '', env)).toMatchObject({ code: 0 })

  const { stderr } = await finish('gomqctl', ['--version'], image, '', { ...env, ...DEBUG })
  expect(cachedIn(stderr)).toContain('gomqctl.js')
  await using broker = await BrokerProcess.start({
    main: join(image, 'broker/bin/gomq.js'),
    args: ['--mqtt', 'off'],
    // A broker in a container gives itself this flag.
    env: { ...DEBUG, NODE_OPTIONS: '--max-old-space-size=1024' },
  })
  await broker.stop()
  expect(cachedIn(broker.stderr)).toEqual(expect.arrayContaining(['gomq.js', 'broker-process.js', 'http-endpoints.js']))

  const made = readdirSync(image, { recursive: true, encoding: 'utf8' }).filter((path) => path.includes('node_modules'))
  expect(new Set(made.map((path) => statSync(join(image, path)).mode & 0o777))).toEqual(new Set([0o755, 0o644]))
})

test('a program with the client and a broker gets no compile cache, and does not load fetch', async () => {
  const program = `
      import { connect } from '@gomq/client'
      import { startBroker } from '@gomq/broker/node'
      import { Module } from 'node:module'
      const broker = await startBroker({ dataDir: process.argv[1] })
      await (await connect(broker.url)).close()
      await broker.stop()
      console.log(Module.getCompileCacheDir(), process.moduleLoadList.filter((name) => name.includes('undici')))`
  const args = ['--input-type=module', '--eval', program, temporaryDirectory()]
  const ran = await finish(process.execPath, args, join(ROOT, 'e2e'))
  expect(ran).toEqual({ code: 0, stdout: 'undefined []\n', stderr: '' })
})
