import { localMembers, setImmediate } from '@gomq/protocol/node'
import { BrokerProcess } from './broker-process.js'
import { loadConfiguration } from './configuration/load-configuration.js'
import { type Endpoint, formatEndpoint } from './configuration/option-parsers.js'
import { createStderrLogger } from './logging/logger.js'
import { memoryLimit } from './memory-limit.js'

/** Options of a broker inside this process. */
export interface EmbeddedBrokerOptions {
  /** The data directory. Only one process at a time may use it. */
  readonly dataDir: string
  /** Address for native clients; by default `127.0.0.1:0`, which takes a free port. See {@link EmbeddedBroker.url}. */
  readonly tcp?: string
  /** Address for HTTP. By default there is none, and `admin()` works only from this machine; `off` refuses that too. */
  readonly http?: string
  /** Address for MQTT clients; `off` by default. */
  readonly mqtt?: string
  /**
   * More options of the broker, by the names of its flags: `{ 'message-bytes-max': '1MiB' }`. Environment variables
   * `GOMQ_*` are ignored.
   */
  readonly options?: Readonly<Record<string, string>>
  /**
   * Called when the broker has failed, for example because a sync has failed. It acknowledges nothing more; the next
   * start finds everything that was acknowledged. By default the error is thrown as an uncaught exception, which ends
   * the process.
   */
  readonly onFailure?: (error: unknown) => void
}

/** A broker inside this process. */
export interface EmbeddedBroker extends AsyncDisposable {
  /** Address to pass to the client's `connect`. */
  readonly url: string
  /** Base URL of HTTP; undefined without HTTP. */
  readonly httpUrl: string | undefined
  /** Address for MQTT clients; undefined without MQTT. */
  readonly mqttUrl: string | undefined
  /** Shuts down gracefully, after acknowledging everything received. Later calls return the same promise. */
  stop(): Promise<void>
}

/**
 * Starts a broker inside this process, with all features and its log on disk. Code that blocks the event loop of the
 * program blocks the broker, too.
 *
 *     await using broker = await startBroker({ dataDir: './gomq-data' })
 *     await using mq = await connect(broker.url)
 *
 * @throws GomqError CONFIG_INVALID   an option is not valid
 * @throws GomqError DATA_DIR_LOCKED  another broker uses the data directory
 * @throws GomqError UNAVAILABLE      the directory or an address cannot be used
 */
export async function startBroker(options: EmbeddedBrokerOptions): Promise<EmbeddedBroker> {
  const { dataDir, tcp = '127.0.0.1:0', http = 'off', mqtt = 'off', onFailure = throwUncaught } = options
  const values = new Map(
    Object.entries({ 'log-level': 'warn', mqtt, ...options.options, 'data-dir': dataDir, tcp, http }),
  )
  const { configuration } = loadConfiguration(
    { kind: 'run', configFile: undefined, values },
    { environment: {}, readFile: () => '', memoryBytes: memoryLimit() },
  )
  const { log } = createStderrLogger(configuration)
  const running = await BrokerProcess.start(configuration, log, onFailure, {
    isLocalMember: (memberId) => localMembers().has(memberId),
    hasAdmin: options.http === undefined,
  })
  const urlOf = <E extends Endpoint | undefined>(scheme: string, endpoint: E) =>
    endpoint && `${scheme}${running.isSecure ? 's' : ''}://${formatEndpoint(endpoint)}`
  return {
    url: urlOf('gomq', running.tcp),
    httpUrl: urlOf('http', running.http),
    mqttUrl: urlOf('mqtt', running.mqtt),
    stop: () => running.stop(),
    [Symbol.asyncDispose]: () => running.stop(),
  }
}

function throwUncaught(error: unknown): void {
  setImmediate(() => {
    throw error
  })
}
