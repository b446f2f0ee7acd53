import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { GomqClient, QueueOptions } from '@gomq/client'
import { expect, onTestFinished, type TestContext } from 'vitest'
import { gomqctlProcess } from '../clients/gomqctl.js'
import { SmallDisk } from '../faults/small-disk.js'
import { BrokerProcess } from '../processes/broker-process.js'
import { nodeProgram } from '../processes/node-program.js'
import { startProgram, type WorkerProcess } from '../workers/worker-process.js'
import type { Installation, Version } from './version.js'

/** The folder from which another process finds the libraries of the tests. */
const E2E = fileURLToPath(new URL('../../..', import.meta.url))

/** What a program works with. All of it belongs to one version, and what it starts ends with the test. */
export interface Stage {
  readonly broker: BrokerProcess
  readonly mq: GomqClient
  /** `mq.queue`, with a prefix that keeps the queue apart from those of other programs. */
  readonly queue: GomqClient['queue']
  /** Connects another client. */
  connect(): Promise<GomqClient>
  /** Runs gomqctl, which must succeed. */
  gomqctl(...args: string[]): Promise<void>
  /** Runs a module in another process, in which `mq` is connected. */
  startNode(code: string): WorkerProcess
  readonly installation: Installation
  readonly context: TestContext
}

/** A broker that a program has to itself. */
export interface OwnBroker {
  readonly args?: readonly string[]
  /** Puts its data on a disk of this size. */
  readonly diskMiB?: number
}

let stageCount = 0

/** Sets up a {@link Stage}, by default on the version's shared broker. */
export async function setUpStage(version: Version, context: TestContext, own: OwnBroker | undefined): Promise<Stage> {
  const { installation } = version
  const broker = await (own === undefined ? version.sharedBroker() : startOwnBroker(installation, context, own))
  const client = await installation.client()
  const connect = async () => {
    const mq = await client.connect(broker.url, { connectTimeoutMs: 120_000, requestTimeoutMs: 120_000 })
    onTestFinished(() => mq.close({ timeoutMs: 1 }).catch(() => {}))
    return mq
  }
  const mq = await connect()
  const prefix = `program-${++stageCount}`
  return {
    broker,
    mq,
    queue: ((name: string, options?: QueueOptions) => mq.queue(`${prefix}/${name}`, options)) as GomqClient['queue'],
    connect,
    async gomqctl(...args) {
      const { code, stderr } = await gomqctlProcess(broker, args, { main: installation.gomqctl })
      expect(code, stderr).toBe(0)
    },
    startNode(code) {
      const connecting = `const mq = await (await import('${installation.clientUrl}')).connect('${broker.url}')`
      return startProgram(nodeProgram(), ['--input-type=module', '-e', `${connecting}\n${code}`], { cwd: E2E })
    },
    installation,
    context,
  }
}

async function startOwnBroker(
  { broker: main }: Installation,
  context: TestContext,
  { args = [], diskMiB }: OwnBroker,
): Promise<BrokerProcess> {
  const disk = diskMiB === undefined ? undefined : SmallDisk.mount(diskMiB)
  if (typeof disk === 'string') return context.skip(disk)
  onTestFinished(() => disk?.[Symbol.dispose]())
  const broker = await BrokerProcess.start({ main, args, ...(disk && { dataDirectory: join(disk.path, 'data') }) })
  onTestFinished(() => broker[Symbol.asyncDispose]())
  return broker
}
