import type { LinkFailure, Transport } from './transport.js'

/** Checks whether a broker answers at an address, by opening and closing a link. */
export function probe(transport: Transport, address: string, report: (result: LinkFailure | 'open') => void): void {
  transport.open(
    address,
    (link) => {
      link.close()
      report('open')
      return { handleMessage: () => undefined, handleDrained: () => undefined, handleClosed: () => undefined }
    },
    report,
  )
}
