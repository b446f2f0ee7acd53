import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { type ConnectOptions, connect, type GomqClient, type Queue } from '@gomq/client'
import { type Admin, admin } from '@gomq/client/admin'
import { GOMQCTL } from '../../systems/gomq-build.js'
import { PATIENT } from '../fill.js'
import { JsonCalls } from '../json-calls.js'
import type { WatchedBroker } from './watched-broker.js'

/** One run of a scenario at one size. The stages of a scenario share a broker, so each has names of its own. */
export class Stage implements AsyncDisposable {
  readonly broker: WatchedBroker
  readonly size: number
  /** The name of the stage's main queue or topic, and the first level of its others. */
  readonly name: string
  readonly mq: GomqClient
  readonly queue: Queue
  readonly admin: Admin
  readonly http: JsonCalls
  /** Closed at the end of the stage. */
  readonly resources: AsyncDisposableStack = new AsyncDisposableStack()

  private constructor(broker: WatchedBroker, name: string, size: number, mq: GomqClient) {
    this.broker = broker
    this.name = name
    this.size = size
    this.mq = mq
    this.queue = mq.queue(name)
    this.admin = admin(mq, { timeoutMs: PATIENT.requestTimeoutMs })
    this.http = this.resources.use(new JsonCalls(broker.addresses.http))
    this.resources.defer(() => mq.close({ timeoutMs: 1_000 }))
  }

  static async open(broker: WatchedBroker, name: string, size: number): Promise<Stage> {
    return new Stage(broker, name, size, await connect(`gomq://${broker.addresses.tcp}`, PATIENT))
  }

  /** The name of the main queue's group. */
  get group(): string {
    return `$queues/${this.name}`
  }

  /** Connects another client, which the caller closes. */
  connect(options: ConnectOptions = {}): Promise<GomqClient> {
    return connect(`gomq://${this.broker.addresses.tcp}`, { ...PATIENT, ...options })
  }

  /** A path that is removed at the end of the scenario. */
  file(name: string): string {
    return join(this.broker.folder, `${this.name}-${name}`)
  }

  /** @returns the lines that gomqctl prints */
  gomqctl(args: readonly string[], input = ''): Promise<string[]> {
    return this.execute(process.execPath, [GOMQCTL, '--connect', this.broker.addresses.tcp, ...args], input)
  }

  /**
   * Runs a program to its end.
   * @returns the lines of its standard output
   * @throws Error  its exit code is not 0
   */
  async execute(program: string, args: readonly string[], input = '', env?: NodeJS.ProcessEnv): Promise<string[]> {
    const child = spawn(program, args, { env })
    this.resources.defer(() => void child.kill())
    // The exit code says why a program has not read its input.
    child.stdin.on('error', () => undefined).end(input)
    const [output, errors, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')])
    if (code !== 0) throw new Error(`exit code ${code}: ${errors.trim()}`)
    return output.split('\n').slice(0, -1)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.resources.disposeAsync()
  }
}
