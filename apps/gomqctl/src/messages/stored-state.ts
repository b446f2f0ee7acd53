import { CommittedState } from '@gomq/engine'
import { continuesUnit, nextOffsetOf, type Offset } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { dumpLog, readNewestSnapshot } from '@gomq/storage'
import { nodeFileSystem } from '@gomq/storage/node'

/**
 * Loads the state of a data directory as a broker does at its start, but changes no file and takes no lock. The state
 * is true for the log below `endOffset`.
 *
 * @param isNeeded  whether a batch is applied
 * @throws GomqError  a snapshot or a control record cannot be read
 */
export async function loadState(
  directory: string,
  isNeeded: (batch: Uint8Array) => boolean,
): Promise<{ state: CommittedState; endOffset: Offset }> {
  const files = { fs: nodeFileSystem(), directory, crc32 }
  const state = new CommittedState()
  const snapshot = await readNewestSnapshot(files)
  for (const entry of snapshot?.entries ?? []) state.restore(entry)
  let endOffset = snapshot?.beginOffset ?? (0 as Offset)
  for await (const piece of dumpLog({ ...files, from: endOffset, isLive: true })) {
    if (piece.kind !== 'batch') continue
    if (isNeeded(piece.batch)) state.apply(piece.batch)
    if (!continuesUnit(piece.batch)) endOffset = nextOffsetOf(piece.batch)
  }
  return { state, endOffset }
}
