import { expect, test } from 'vitest'
import { PacketIds } from '../../../src/state/sessions/packet-ids.js'
import { StateRows } from '../../../src/state/state-rows.js'

test('the subscription identifier and the filter tag of a packet id survive the log and a snapshot', () => {
  const [ids, restored] = [new PacketIds(), new PacketIds()]
  const { toBody, fromBody } = ids.records.packetIds
  const changes = { received: [], released: [], sending: [1, 9, 2, 9], delivered: [2], done: [], identifiers: [2, 7] }
  ids.apply(fromBody(toBody({ kind: 'packetIds', clientId: 'c', ...changes, filterTags: [1, 2 ** 32] }) as never), 10)
  for (const [at, part] of ids.snapshot.entries()) restored.snapshot[at]!.restore(StateRows.of([...part.entries(11)]))
  expect(restored.sent('c')).toEqual([
    { packetId: 1, offset: 9, isReceived: false, filterTag: 2 ** 32 },
    { packetId: 2, offset: 9, isReceived: true, identifier: 7 },
  ])
})
