import type { Broker } from '../../broker.js'
import type { Handlers } from './handler.js'

/** The operation that says how far the archive is. */
export function archiveStatus(broker: Broker): Handlers['getArchive'] {
  return () => {
    const {
      address,
      logId,
      archivedTo,
      archivedAtMs,
      lagMs,
      baseAtMs,
      bytes,
      gaps = 0,
      error,
    } = broker.archive?.progress ?? {}
    return {
      address: address ?? null,
      logId: logId ?? null,
      archivedTo: archivedTo ?? null,
      archivedAt: archivedAtMs === undefined ? null : Math.floor(archivedAtMs),
      highWatermark: broker.highWatermark,
      lagSec: lagMs === undefined ? null : Math.floor(lagMs / 1000),
      baseAt: baseAtMs ?? null,
      bytes: bytes ?? null,
      gaps,
      error: error ?? null,
    }
  }
}
