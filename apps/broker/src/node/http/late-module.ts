import { setTimeout } from '@gomq/protocol/node'

/** Time after which the module is loaded if nothing has used it. */
const LOADED_AFTER_MS = 1_000

/**
 * Loads a module one second after the broker starts, or at its first use if that is earlier. Loading only at first use
 * would be unsafe: if no file descriptor is free at that moment, the import fails, and Node.js answers all later
 * imports with the same error.
 */
export function lateModule<T>(load: () => Promise<T>): () => Promise<T> {
  let module: Promise<T> | undefined
  const loaded = () => {
    module ??= load()
    return module
  }
  // The error is ignored here. The caller that uses the module later gets it.
  setTimeout(() => loaded().catch(() => undefined), LOADED_AFTER_MS).unref()
  return loaded
}
