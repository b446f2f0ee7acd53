import { connect, type GomqClient, GomqError } from '@gomq/client'
import type { Reporter } from '../output/reporter.js'
import { type GlobalOptions, withoutScheme } from '../program/options.js'
import { connectOptionsOf, withLoginAdvice } from './connection-options.js'
import { checkSameBroker } from './same-broker.js'

/** Milliseconds that closing may take. Messages that are not acknowledged by then stay unacknowledged. */
const CLOSE_TIMEOUT_MS = 2000

/**
 * Connects to the broker that the options name, calls `work` and disconnects. Reports when the connection is lost
 * meanwhile, and when it is back.
 * @throws GomqError UNAVAILABLE  no broker answers; the message says what to do
 */
export async function withBroker<T>(
  options: GlobalOptions,
  reporter: Reporter,
  work: (mq: GomqClient) => Promise<T>,
): Promise<T> {
  await checkSameBroker(options, reporter)
  const mq = await connect(options.connect, connectOptionsOf(options)).catch((error: unknown) => {
    throw withLoginAdvice(explainConnectFailure(error, options.connect), options)
  })
  const listeners = [
    mq.on('disconnected', ({ code, message }) => {
      // This program closed the connection itself, after the work was done.
      if (code === 'CLOSED') return
      reporter.warn(`the connection is lost (${message.replaceAll('gomq://', '')}); trying to connect again`)
    }),
    mq.on('connected', () => reporter.warn('connected again')),
  ]
  try {
    return await work(mq)
  } finally {
    for (const stopListening of listeners) stopListening()
    await mq.close({ timeoutMs: CLOSE_TIMEOUT_MS })
  }
}

/** Turns a failure to connect into an error that says what to do. */
export function explainConnectFailure(failure: unknown, urls: readonly string[]): GomqError {
  const error = GomqError.from(failure)
  const where = urls.map(withoutScheme).join(', ')
  const advice = adviceFor(error, where)
  return advice === undefined ? error : new GomqError(error.code, advice, { cause: error, subcode: 'NATIVE_ADDRESS' })
}

function adviceFor(error: GomqError, where: string): string | undefined {
  const systemCode = (error.cause as NodeJS.ErrnoException | undefined)?.code
  switch (error.code) {
    case 'UNAVAILABLE':
      if (systemCode === 'ECONNREFUSED')
        return `no broker listens at ${where}; start one there (npx gomq) or name another with --connect host:port`
      if (systemCode === 'ENOTFOUND' || systemCode === 'EAI_AGAIN')
        return `the host of ${where} cannot be found; give the broker's address with --connect host:port`
      // Without a system error code, a server has answered, and the message is about its answer or its certificate.
      return /^E[A-Z]+$/.test(systemCode ?? '') || error.subcode === 'NO_ANSWER'
        ? `no broker answers at ${where} (${error.message}); is it running, and is --connect right?`
        : undefined
    case 'FRAME_TOO_LARGE':
    case 'MALFORMED_FRAME':
    case 'PROTOCOL_ERROR':
      return `${error.message}; --connect names the broker's TCP address`
    default:
      return undefined
  }
}
