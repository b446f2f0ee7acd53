import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { delimiter } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { isPlainCall, runPlainCall } from '../../support/clients/plain-call.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const page = readFileSync(new URL('../../../../docs/reference/gomqctl.md', import.meta.url), 'utf8')
const BIN = fileURLToPath(new URL('../../../node_modules/.bin', import.meta.url))

/** The commands of the page, each with the output that the page shows. */
function examplesOf(markdown: string): { command: string; output: string }[] {
  const examples: { command: string; output: string }[] = []
  for (const [, block] of markdown.matchAll(/^```console\n(.*?)^```/gms))
    for (const line of block!.trimEnd().split('\n')) {
      if (line.startsWith('$ ')) examples.push({ command: line.slice(2), output: '' })
      else examples.at(-1)!.output += `${line}\n`
    }
  return examples
}

/** All that the command prints, as a terminal shows it. */
async function outputOf(command: string, environment: Readonly<Record<string, string>>): Promise<string> {
  const child = spawn('sh', ['-c', `{ ${command}\n} 2>&1`], {
    env: { ...process.env, ...environment },
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  let output = ''
  child.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()))
  await once(child, 'close')
  return output
}

test('every example in docs/reference/gomqctl.md prints what the page shows', async () => {
  await using broker = await BrokerProcess.start()
  const configHome = temporaryDirectory()
  const environment = {
    GOMQ_CONNECT: broker.tcp,
    GOMQ_HTTP: broker.httpUrl,
    GOMQ_DATA_DIR: broker.dataDirectory,
    XDG_CONFIG_HOME: configHome,
    PATH: `${BIN}${delimiter}${process.env['PATH']}`,
  }
  const examples = examplesOf(page)
  expect(examples.length).toBeGreaterThan(10)
  for (const { command, output } of examples) {
    const here = command.replace('127.0.0.1:9000', broker.tcp).replace('127.0.0.1:8000', broker.httpUrl)
    const plain = isPlainCall(here) ? await runPlainCall(here, broker, { env: environment }) : undefined
    const printed = plain === undefined ? await outputOf(here, environment) : plain.stdout + plain.stderr
    expect(printed.trimEnd(), command).toBe(output.trimEnd())
  }
})
