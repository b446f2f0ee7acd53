import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { blocksOf, commandsOf } from '../../support/installing/doc-blocks.js'
import { readPage } from '../../support/installing/doc-pages.js'
import { LinkedProject } from '../../support/installing/linked-project.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { etcdMissing } from '../../support/processes/etcd-process.js'

const run = promisify(execFile)

/** The commands of the page that begin with `start`, in order. */
function commands(start: string): string[] {
  const all = blocksOf(readPage('docs/operating/security.md')).flatMap((block) => commandsOf(block))
  const found = all.map(({ text }) => text).filter((text) => text.startsWith(start))
  expect(found, start).not.toEqual([])
  return found
}

/** The options of a command, with its files in `directory`. */
function optionsIn(command: string, directory: string): string[] {
  return / --(?:tls|cluster)-.*/
    .exec(command)![0]
    .trim()
    .replace(/(\w+\.\w+)/g, `${directory}/$1`)
    .split(' ')
}

test('the commands of docs/operating/security.md set up a broker with a user and TLS, which gomqctl and curl can use', async () => {
  using project = new LinkedProject()
  await using broker = await BrokerProcess.start()
  /** Runs a command from the page, with the address of this broker. */
  const shell = async (command: string) => {
    const here = command
      .replaceAll('mq.example:9000', broker.tcp.replace('127.0.0.1', 'localhost'))
      .replaceAll('mq.example:8000', broker.httpUrl.replace(/.*:/, 'localhost:'))
    const env = { ...process.env, PATH: `${project.bin}:${process.env['PATH']}`, GOMQ_HTTP: broker.httpUrl }
    return (await run('sh', ['-c', here], { cwd: project.directory, env })).stdout
  }
  const [first] = commands('gomqctl users add ann --admin')
  await shell(first!)
  for (const command of commands('openssl')) await shell(command)
  const [start] = commands('gomq --tcp 0.0.0.0:9000 --http 0.0.0.0:8000')
  await broker.restart({ args: optionsIn(start!, project.directory) })

  const [list] = commands('gomqctl --connect gomqs://')
  expect(await shell(list!)).toContain('ann')
  const [topics] = commands('curl --cacert')
  expect(JSON.parse(await shell(topics!.replace('--user ann', '--silent --user "ann:$(cat ann.txt)"')))).toHaveProperty(
    'items',
  )
})

test('the commands of docs/operating/security.md replace the lost password of the only administrator', async () => {
  using project = new LinkedProject()
  await using broker = await BrokerProcess.start()
  const shell = async (command: string) => {
    const env = { ...process.env, PATH: `${project.bin}:${process.env['PATH']}`, GOMQ_HTTP: broker.httpUrl }
    return (await run('sh', ['-c', command], { cwd: project.directory, env })).stdout
  }
  const asAnn = 'gomqctl --username ann --password-file ann.txt'
  await shell(commands('gomqctl users add ann --admin')[0]!)
  const before = await shell(`${asAnn} users list --json`)
  await shell('rm ann.txt')

  for (const start of ['openssl rand -hex 16', 'echo \'{"users"']) await shell(commands(start)[0]!)
  const [, option, file] = commands('gomq --users-file')[0]!.split(' ')
  await broker.restart({ args: [option!, `${project.directory}/${file}`] })
  for (const start of ['gomqctl --username rescue', `${asAnn} users remove`]) await shell(commands(start)[0]!)
  expect(await shell(`${asAnn} users list --json`)).toBe(before)
})

test('the commands of docs/operating/security.md also set up a cluster whose brokers share the users and trust only each other', async (context) => {
  if (etcdMissing !== undefined) context.skip(etcdMissing)
  using project = new LinkedProject()
  const shell = async (command: string, env: NodeJS.ProcessEnv = {}) => {
    const all = { ...process.env, ...env, PATH: `${project.bin}:${process.env['PATH']}` }
    return (await run('sh', ['-c', command], { cwd: project.directory, env: all })).stdout
  }
  for (const command of commands('openssl')) await shell(command)
  const [start] = commands('gomq --cluster-secret')
  // Gives the test a port without TLS to query the brokers.
  const args = [...optionsIn(start!, project.directory), '--http-plain', '127.0.0.1:0']
  await using cluster = await ClusterProcesses.start({ args })
  const leader = await cluster.leader()
  const where = (broker: typeof leader) => `--connect ${broker.url} --http ${broker.httpUrl} --ca ca.pem`
  const [first] = commands('gomqctl users add ann --admin')
  await shell(first!.replace('gomqctl', `gomqctl ${where(leader)}`))
  const [member] = cluster.others(leader)
  const list = `gomqctl ${where(member!)} --username ann --password-file ann.txt users list`
  expect(await shell(list)).toContain('ann')
})
