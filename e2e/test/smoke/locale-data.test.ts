// The first use of `Intl` or `toLocaleString` loads up to 5 MiB of locale data, which the process keeps.
import { execFile } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { gomqctlProcess } from '../support/clients/gomqctl.js'
import { BrokerProcess } from '../support/processes/broker-process.js'

const ROOT = fileURLToPath(new URL('../../..', import.meta.url))
const MARK = 'uses locale data'

/** Makes a process print a stack for each use. */
const WATCH = `
  const watch = (owner, name) => {
    const tell = () => process.stderr.write(new Error('${MARK}').stack + '\\n')
    owner[name] = new Proxy(owner[name], {
      apply: (...call) => (tell(), Reflect.apply(...call)),
      construct: (...call) => (tell(), Reflect.construct(...call)),
    })
  }
  for (const name of Object.getOwnPropertyNames(Intl)) watch(Intl, name)
  for (const { prototype } of [Number, BigInt, Date, String])
    for (const name of Object.getOwnPropertyNames(prototype)) if (/locale/i.test(name)) watch(prototype, name)
`
const env = { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(WATCH)}` }

async function stderrOf(program: string): Promise<string> {
  const options = { cwd: join(ROOT, 'e2e'), env: { ...process.env, ...env } }
  return (await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program], options)).stderr
}

test('broker, client and gomqctl load no locale data, nor do their libraries', async () => {
  expect(await stderrOf('(1).toLocaleString()')).toContain(MARK)
  await using broker = await BrokerProcess.start({ env })
  const adds = `
    const mq = await (await import('@gomq/client')).connect('${broker.url}')
    await mq.queue('q').add(1)
    await mq.close()
  `
  expect(await stderrOf(adds)).toBe('')
  for (const command of ['--help', 'queues'])
    expect(await gomqctlProcess(broker, [command], { env })).toMatchObject({ code: 0, stderr: '' })
  await broker.stop()
  expect(broker.stderr).not.toContain(MARK)
})

test('in code that is loaded later, only time zones need locale data', () => {
  const packages = readdirSync(join(ROOT, 'packages')).map((name) => `packages/${name}`)
  const users = ['apps/broker', 'apps/gomqctl', ...packages].flatMap((folder) =>
    readdirSync(ROOT + folder).includes('src')
      ? readdirSync(join(ROOT, folder, 'src'), { recursive: true, encoding: 'utf8' })
          .filter((file) => file.endsWith('.ts'))
          .map((file) => join(folder, 'src', file))
          .filter((file) => /\bIntl\.|\.toLocale|\.localeCompare/.test(readFileSync(join(ROOT, file), 'utf8')))
      : [],
  )
  expect(users).toEqual([join('apps/broker/src/node/calendar/time-zone.ts')])
})
