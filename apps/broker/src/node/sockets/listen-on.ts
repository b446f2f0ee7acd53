import { GomqError } from '@gomq/protocol'
import { type Endpoint, formatEndpoint } from '../configuration/option-parsers.js'

/**
 * Calls `run`, which starts to listen on an address. Adds advice to errors of the operating system.
 * @param flag  the option that sets the address
 * @throws GomqError UNAVAILABLE  the cause is the error of the operating system
 */
export async function listenOn(flag: string, endpoint: Endpoint, run: () => Promise<unknown>): Promise<void> {
  try {
    await run()
  } catch (cause) {
    const reason = (cause as NodeJS.ErrnoException).code ?? String(cause)
    throw new GomqError(
      'UNAVAILABLE',
      `cannot listen on ${formatEndpoint(endpoint)} (${reason}); ${adviceFor(reason, endpoint.port)} with --${flag}`,
      { cause },
    )
  }
}

function adviceFor(reason: string, port: number): string {
  if (reason === 'EADDRINUSE' && port === 8000)
    return "Django's runserver and uvicorn use this port too; stop the program that uses it, or choose another address"
  if (reason === 'EADDRINUSE') return 'stop the program that uses it, or choose another address'
  if (reason === 'EACCES') return 'ports below 1024 are for privileged users: choose a higher one'
  return 'choose an address of this machine'
}
