import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect } from '@gomq/client'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { blocksOf, commandsOf, printsOf } from '../../support/installing/doc-blocks.js'
import { readPage } from '../../support/installing/doc-pages.js'
import { MANAGERS, type ManagerName, PackageManager } from '../../support/installing/package-manager.js'
import { addCommand, copyCommand, PackedProject, packAll } from '../../support/installing/packed-project.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const README = blocksOf(readPage('README.md'))
const FIRST_PROGRAM = README.find(({ language }) => language === 'js')!.text
const INSTALL_GOMQ = README.flatMap(commandsOf)
  .map(({ text }) => text)
  .filter((text) => /^npm (pack|install) /.test(text))
  .join(' && ')

const nestOf = (major: number) =>
  `${['common', 'core', 'microservices'].map((name) => `@nestjs/${name}@^${major}`).join(' ')} reflect-metadata@^0.2 rxjs@^7`

/** Runs the README's program against the installed broker, until it prints a line. */
const RUN_FIRST_PROGRAM = `
import { startBroker } from 'gomq/broker'
process.env.BROKER = (await startBroker({ dataDir: 'data' })).url
console.log = (line) => process.stdout.write(line, () => process.exit())
await import('./mailer.mjs')
`

/** Nest finds a provider only by the very class that the module has used. */
const NEST_PROGRAM = `
import { Module } from '@nestjs/common'
import { NestFactory } from '@nestjs/core'
import { GomqClient } from 'gomq'
import { GomqModule } from 'gomq/nestjs'
import { GomqServer } from 'gomq/nestjs/microservices'
import { GomqTestingModule } from 'gomq/nestjs/testing'
import { createOutbox } from 'gomq/postgres'
import { TestBroker } from 'gomq/testing'

class App {}
Module({ imports: [GomqModule.forRoot({ url: 'gomq://127.0.0.1:1' }), GomqTestingModule] })(App)
NestFactory.createApplicationContext(App, { logger: ['error'] }).then(async (app) => {
  const queue = app.get(GomqClient).queue('sums')
  const worker = queue.work(() => 3)
  const result = await (await queue.add('1 + 2')).result()
  console.log(result, typeof app.get(TestBroker).url, typeof GomqServer, typeof createOutbox)
  await worker.close()
  await app.close()
})
`
const NEST_OUTPUT = '3 string function function\n'

/** Compiles only if the types of the module are those of `gomq`. */
const NEST_TYPES = `
import type { GroupMessage } from 'gomq'
import type { GomqContext } from 'gomq/nestjs/microservices'
import type { TestBroker as BrokerOfNest } from 'gomq/nestjs/testing'
export const same = (context: GomqContext, broker: BrokerOfNest): [GroupMessage, TestBroker] => [context, broker]
// @ts-expect-error: an option of the client has its type
export const wrong = () => GomqModule.forRoot({ url: '', clientId: 7 })
`

let directory: string
beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'gomq-managers-'))
  await packAll(directory)
})
afterAll(() => rmSync(directory, { recursive: true, force: true }))

/** Writes a program as `nest.mjs` and as `nest.cjs`. */
function writeNest(project: PackedProject, program: string): void {
  project.write('nest.mjs', program)
  project.write('nest.cjs', program.replace(/^import (.*) from (.*)$/gm, 'const $1 = require($2)'))
}

/** Gives a project the files of an earlier client, which have only their manifests. */
function writeEarlierFiles({ directory }: PackedProject): void {
  const cwd = temporaryDirectory()
  for (const folder of [join(cwd, 'package'), join(directory, 'vendor/gomq')]) mkdirSync(folder, { recursive: true })
  for (const [name, peerDependencies] of Object.entries({ protocol: {}, client: { '@gomq/protocol': '0.0.1' } })) {
    writeFileSync(
      join(cwd, 'package/package.json'),
      JSON.stringify({ name: `@gomq/${name}`, version: '0.0.1', peerDependencies }),
    )
    execFileSync('tar', ['-czf', join(directory, `vendor/gomq/gomq-${name}-0.0.1.tgz`), 'package'], { cwd })
  }
}

describe.each(Object.keys(MANAGERS) as ManagerName[])(
  'with %s, and then from the lockfile without the clone',
  (name) => {
    const { add, node, lockfile } = MANAGERS[name]
    const command = add.split(' ')[0]!
    const addFiles = addCommand(command)
    let manager: PackageManager
    beforeAll(async () => {
      manager = await PackageManager.install(name, directory)
    })

    test("`gomq` runs the README's program, and an application of NestJS", async () => {
      const project = new PackedProject(directory)
      await manager.run(INSTALL_GOMQ.replace('npm install', add), project.directory)
      project.write('mailer.mjs', FIRST_PROGRAM.replace(/'gomq:.*?'/, 'process.env.BROKER'))
      project.write('main.mjs', RUN_FIRST_PROGRAM)
      writeNest(project, NEST_PROGRAM)
      const checkout = await manager.checkOut(project.directory)
      expect([await manager.run(`${node} main.mjs`, checkout)]).toEqual(printsOf(FIRST_PROGRAM))
      await manager.run(`${add} ${nestOf(11)}`, checkout)
      expect(await manager.run(`${node} nest.mjs && ${node} nest.cjs`, checkout)).toBe(NEST_OUTPUT.repeat(2))
    })

    test('`gomq` brings no other package, and a cluster runs from it', async () => {
      const project = new PackedProject(directory)
      await manager.run(INSTALL_GOMQ.replace('npm install', add), project.directory)
      expect(project.read(lockfile)).not.toMatch(/etcd3|protobufjs|grpc/)
      await using cluster = await ClusterProcesses.start(await manager.brokerIn(project.directory))
      await using mq = await connect(cluster.urls)
      expect(await mq.publish('t', 'x', { qos: 1 })).toMatchObject({ durability: 'replicated' })
    })

    test('the single packages replace those of an earlier release, and work together', async () => {
      const project = new PackedProject(directory)
      writeEarlierFiles(project)
      await manager.run(`${addFiles} ${nestOf(11)}`, project.directory)
      const copies = (['@gomq/client', '@gomq/broker', '@gomq/nestjs', '@gomq/postgres', 'gomqctl'] as const).map(
        copyCommand,
      )
      await manager.run(
        [`${command} remove @gomq/client @gomq/protocol`, 'rm -r vendor/gomq', ...copies, addFiles].join(' && '),
        project.directory,
      )
      expect(project.read('package.json')).not.toMatch(/\.\.\/|:\/|0\.0\.1/)
      const program = NEST_PROGRAM.replace("'gomq'", "'gomq/client'").replace('gomq/testing', 'gomq/broker/testing')
      writeNest(project, program.replaceAll("'gomq/", "'@gomq/"))
      const checkout = await manager.checkOut(project.directory)
      expect(await manager.run(`${node} nest.mjs && ${node} nest.cjs`, checkout)).toBe(NEST_OUTPUT.repeat(2))
    })
  },
)

test('`gomq/nestjs` compiles and runs with NestJS 12, as an ES module and as CommonJS', async () => {
  using project = new PackedProject(directory)
  await project.installAsWritten(`${INSTALL_GOMQ} ${nestOf(12)}`)
  project.write('main.ts', NEST_PROGRAM + NEST_TYPES)
  for (const type of ['module', 'commonjs'] as const) {
    project.begin(type)
    expect(await project.compile({ ...project.nodeTypes, noEmit: false }), type).toMatchObject({ code: 0, stdout: '' })
    expect(await project.run(process.execPath, ['main.js']), type).toMatchObject({ code: 0, stdout: NEST_OUTPUT })
  }
})
