import { fileURLToPath } from 'node:url'
import type { Figure } from '../figure.js'
import { missingProgram } from '../servers/debian-package.js'
import { ServerProcess } from '../servers/server-process.js'
import { brokerArgs, nodeArgs } from '../systems/gomq.js'
import type { System } from '../systems/system.js'
import { apacheBench } from './apache-bench.js'
import { measure } from './measure.js'
import type { Workload, WorkloadContext } from './workload.js'

/** Limits of the warm-up and of the measurement. */
const WARM_UP_SEC = 1
const MEASURED_SEC_MAX = 2

interface Level {
  readonly name: string
  /** Fields of the body that choose this level. */
  readonly fields: object
  readonly durability: string
  /** Messages in one request. */
  readonly perRequest?: number
}

/** Levels of durability of `POST /pub` with one message, and `POST /v1/publish/batch` with many. */
const LEVELS: readonly Level[] = [
  { name: 'qos 0', fields: { qos: 0 }, durability: 'none' },
  { name: 'retain', fields: { qos: 0, retain: true }, durability: 'stored later' },
  { name: 'qos 1 + retain', fields: { qos: 1, retain: true }, durability: 'fdatasync before answer' },
  { name: 'qos 1, 100 a request', fields: { qos: 1 }, durability: 'fdatasync before answer', perRequest: 100 },
]

/**
 * Publishing over HTTP with ten requests at a time, once with a new connection for each request and once with
 * connections that stay open.
 */
export const http: Workload = {
  name: 'http',
  about:
    '`ab` publishes over HTTP, with ten requests at a time: `POST /pub` at three levels of durability, and `POST /v1/publish/batch`. Counted are messages a second',
  by: 'rate',
  systems: ['gomq', 'floor'],
  run: async (system, context) => {
    const figures: Figure[] = []
    for (const isKept of [false, true])
      for (const level of LEVELS) figures.push(await post(system, isKept, level, context))
    return figures
  },
}

/**
 * Measures one level. The floor (`servers/bare-http.ts`) treats all levels the same. It is still measured for each
 * level, so that its figure and GoMQ's are taken at about the same time.
 *
 * @param isKept  whether connections stay open for further requests
 */
async function post(
  system: System,
  isKept: boolean,
  { name, fields, durability, perRequest = 1 }: Level,
  context: WorkloadContext,
): Promise<Figure> {
  const { workDirectory, messages, messageBytes } = context
  const reason = missingProgram('ab', 'apache2-utils', context.mayInstall)
  if (reason !== undefined) throw new Error(reason)
  const [start, guarantee] = system.name === 'floor' ? [startBare, 'none'] : [startBroker, durability]
  const workload = `http${isKept ? ' -k' : ''} ${name}`
  const what = { workload, messagesMax: messages, messageBytes, durability: guarantee }
  return measure({ ...system, start }, context, what, async (stage) => {
    const message = { body: 'x'.repeat(messageBytes) }
    const content = perRequest === 1 ? message : { messages: Array(perRequest).fill(message) }
    const body = JSON.stringify({ topic: 'bench/http', ...content, ...fields })
    const url = `http://${stage.address}${perRequest === 1 ? '/pub' : '/v1/publish/batch'}`
    const postFor = (seconds: number) => apacheBench(url, body, { requests: messages, seconds }, isKept, workDirectory)
    await postFor(WARM_UP_SEC)
    stage.begin()
    const { latency, requests, ratePerSec } = await postFor(Math.ceil(Math.min(MEASURED_SEC_MAX, context.seconds)))
    const figure = {
      messages: requests * perRequest,
      ratePerSec: ratePerSec * perRequest,
      cpuSec: 0,
      latency: { count: requests, ...latency, curve: [] },
    }
    return { figure, all: [], messages: figure.messages }
  })
}

function startBroker(workDirectory: string, isProfiled = false): Promise<ServerProcess> {
  return ServerProcess.start(workDirectory, (directory) => ({
    command: process.execPath,
    isProfiled,
    args: [...brokerArgs(isProfiled), '--data-dir', directory, '--tcp', '127.0.0.1:0', '--http', '127.0.0.1:0'],
    env: { GOMQ_LOG_LEVEL: 'warn' },
    ready: / ready .*http=(\S+)/,
  }))
}

function startBare(workDirectory: string, isProfiled = false): Promise<ServerProcess> {
  return ServerProcess.start(workDirectory, () => ({
    command: process.execPath,
    isProfiled,
    args: [...nodeArgs(isProfiled), fileURLToPath(new URL('../servers/bare-http.js', import.meta.url))],
    ready: / ready .*http=(\S+)/,
  }))
}
