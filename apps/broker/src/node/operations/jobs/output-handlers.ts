import { packValue } from '@gomq/protocol'
import { type ListedJob, type OutputPage, outputItemsOf } from '@gomq/protocol/internal'
import type { Broker } from '../../../broker.js'
import { commandAnswer } from '../command-answer.js'
import type { Handlers } from '../handler.js'
import { addressOf } from './job-address.js'
import { jobJson, valueJson } from './job-json.js'

/** The operations on the output of jobs. The engine checks who may write and read it. */
export function outputHandlers(broker: Broker): Pick<Handlers, 'writeJobOutput' | 'getJobChunks'> {
  return {
    writeJobOutput: async ({ id, receipt, sequence, chunks: values }, { requester }) => {
      const chunks = values.map((value) => packValue(value, { name: 'chunk', mendsText: true }))
      await broker.whileServing(
        commandAnswer<undefined>(broker, ({ outputWrites }, _, then) =>
          outputWrites.write(requester, addressOf({ id }), receipt, { sequence, chunks }, then),
        ),
      )
      return { sequence: sequence + chunks.length }
    },
    getJobChunks: async ({ after, waitMs = 0, ...choice }, { requester, hold, willWait }) => {
      if (waitMs > 0) willWait?.('watch')
      const question = { ...addressOf(choice), seen: after ?? null, waitMs }
      const found = await broker.whileServing(
        commandAnswer<OutputPage | ListedJob>(broker, ({ outputReads }, _, then) =>
          outputReads.read(requester, question, then),
        ),
      )
      // The user may have been removed during the wait.
      requester.askAgain()
      if (!('chunks' in found)) return { output: [], job: jobJson(found) }
      hold(found.chunks.reduce((bytes, chunk) => bytes + chunk.byteLength, 0))
      const items = outputItemsOf(found, (chunk) => chunk)
      return { output: items.map((item) => (item.type === 'chunk' ? { ...item, ...chunkJson(item.value) } : item)) }
    },
  }
}

/** The first bytes of `bin 8`, `bin 16` and `bin 32` in msgpack. */
const BINARY_FORMATS: readonly unknown[] = [0xc4, 0xc5, 0xc6]

function chunkJson(chunk: Uint8Array): { readonly value: unknown; readonly encoding?: 'base64' } {
  return { value: valueJson(chunk), ...(BINARY_FORMATS.includes(chunk[0]) && { encoding: 'base64' }) }
}
