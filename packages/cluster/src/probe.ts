import type { LinkFailure, Transport } from './transport.js'

/** Checks whether a broker answers at an address, by opening and closing a link. */
export function probe(transport: Transport, address: string, tell: (result: LinkFailure | 'open') => void): void {
  transport.open(
    address,
    (link) => {
      link.close()
      tell('open')
      return { handleMessage: () => undefined, handleDrained: () => undefined, handleClosed: () => undefined }
    },
    tell,
  )
}
