import { fileURLToPath } from 'node:url'
import { gomqctl } from '../clients/gomqctl.js'
import type { GomqctlResult } from '../clients/gomqctl-series.js'

const GOMQCTL = fileURLToPath(new URL('./gomqctl-at.mjs', import.meta.url))

/**
 * Programs believe that stored data was written this long ago. With the real time, a broker would remove sessions and
 * producers that are some days old.
 */
export const SOON_MS = 600_000

/** When a release wrote some data, by its broker's clock. */
export interface Written {
  readonly writtenAtMs: number
}

/** The address for commands of gomqctl that need no broker. */
export const NO_BROKER = { tcp: '127.0.0.1:1' } as const

/** Node.js flags that set the clock of a `BrokerProcess` to soon after the data was written. */
export function soonAfter({ writtenAtMs }: Written): string[] {
  const source = `const now = Date.now, by = ${writtenAtMs + SOON_MS} - now(); Date.now = () => now() + by`
  return ['--import', `data:text/javascript,${encodeURIComponent(source)}`]
}

/** Runs today's gomqctl soon after the data was written. */
export function gomqctlSoonAfter(
  { writtenAtMs }: Written,
  args: readonly string[],
  broker: { readonly tcp: string } = NO_BROKER,
): Promise<GomqctlResult> {
  return gomqctl(broker, args, { main: GOMQCTL, env: { TEST_NOW_MS: String(writtenAtMs + SOON_MS) } })
}
