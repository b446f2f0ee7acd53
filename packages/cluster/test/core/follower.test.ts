import { type Epoch, nextOffsetOf, type Offset } from '@gomq/protocol'
import { beforeEach, describe, expect, it } from 'vitest'
import { Follower } from '../../src/core/follower.js'
import type { Ready } from '../../src/core/ready.js'
import { RecordKeeper } from '../../src/core/record-keeper.js'
import { CopyMarks } from '../../src/core/stale-copy-marks.js'
import type { ReplicaMessage } from '../../src/messages.js'
import { testBatch } from '../support/test-batch.js'

const self = { id: 'b', storeId: 'b1' }
const LINK = 1

let log: ReturnType<typeof newLog>
let ready: Ready[]
let records: RecordKeeper
let member: Follower
let refused: string[]

/** A log with offsets 0 to 29 of epoch 1. All of it is synced, and 10 records have committed. */
function newLog() {
  return {
    storeId: 'b1',
    logStartOffset: 0 as Offset,
    highWatermark: 10 as Offset,
    syncedOffset: 30 as Offset,
    writtenOffset: 30 as Offset,
    logEndOffset: 30 as Offset,
    epochStarts: [{ epoch: 1 as Epoch, startOffset: 0 as Offset }],
    snapshotNeededFrom: 0 as Offset,
  }
}

beforeEach(() => {
  log = newLog()
  ready = []
  const emit = (item: Ready) => void ready.push(item)
  records = new RecordKeeper(undefined, emit)
  refused = []
  member = new Follower({
    self,
    log,
    records,
    emit,
    copies: new CopyMarks({ self, log, records, emit, run: 'r' }),
    appliedOffset: () => 10 as Offset,
    onRefused: (epoch, reason) => void refused.push(`${epoch}: ${reason}`),
  })
})

/** The actions since the last call, as text. */
function taken(): string[] {
  return ready.splice(0).map((item) => {
    if (item.kind === 'send')
      return item.message.kind === 'synced' ? `send synced ${item.message.offset}` : `send ${item.message.kind}`
    if (item.kind === 'truncate' || item.kind === 'reset') return `${item.kind} ${item.to}`
    if (item.kind === 'append') return `append to ${nextOffsetOf(item.batch)}`
    if (item.kind === 'commit') return `commit ${item.offset}`
    if (item.kind === 'persist')
      return `persist ${JSON.stringify({ epoch: item.record.epoch, isFilling: item.record.isFilling })}`
    return item.kind === 'fail' ? `fail: ${item.error.message}` : item.kind
  })
}

const hear = (message: ReplicaMessage) => member.handleMessage(message)
const cut = (offset: number, highWatermark = 20): ReplicaMessage => ({
  kind: 'cut',
  offset: offset as Offset,
  highWatermark: highWatermark as Offset,
})
const append = (batches: Uint8Array[] = [], highWatermark = 20): ReplicaMessage => ({
  kind: 'append',
  highWatermark: highWatermark as Offset,
  batches,
})
const batch = (base: number, epoch = 2, message = 1) => testBatch(message, base as Offset, epoch as Epoch, 5)
/** A batch that belongs to the same atomic unit as the next one. */
const part = (base: number) => testBatch(1, base as Offset, 2 as Epoch, 5, true)

/** Follows a leader of epoch 2 that has the same log, and forgets the actions so far. */
function align(highWatermark?: number): void {
  member.follow(LINK, 2 as Epoch)
  hear(cut(30, highWatermark))
  taken()
}

describe('a follower', () => {
  it('[R3] answers only when the new epoch is on its disk', () => {
    records.update({ epoch: 2 as Epoch })
    member.follow(LINK, 2 as Epoch)
    expect(taken()).toEqual(['persist {"epoch":2,"isFilling":false}'])
    records.handlePersisted()
    member.handlePersisted()
    expect(taken()).toEqual(['send welcome'])
  })

  it('[R13] truncates its log before it accepts the high watermark, and then confirms', () => {
    member.follow(LINK, 2 as Epoch)
    hear(cut(25))
    hear(append([batch(25)]))
    expect(taken()).toEqual(['send welcome', 'truncate 25'])
    Object.assign(log, { logEndOffset: 25, syncedOffset: 25 })
    member.handleLogChanged()
    expect(taken()).toEqual(['commit 20', 'send synced 25', 'append to 30', 'commit 20'])
  })

  it('[R26] appends atomic units whole or not at all, whatever a leader sends', () => {
    align()
    hear(append([part(30), batch(35)]))
    taken()
    hear(append([batch(40), part(45)]))
    expect(taken()).toEqual(['closeLink'])
  })

  it('[R26] appends nothing of a message if one of its batches does not follow the one before', () => {
    align()
    hear(append([part(30), batch(36)]))
    expect(taken()).toEqual(['closeLink'])
  })

  it.each([cut(9), { kind: 'reset', offset: 9 as Offset } as const])(
    '[R24] keeps committed records, and refuses a leader that would remove them: $kind',
    (message) => {
      member.follow(LINK, 2 as Epoch)
      hear(message)
      expect(taken()).toEqual(['send welcome', 'send refuse', 'closeLink'])
      expect(refused).toEqual([expect.stringMatching(/^2: everything up to 10 has committed.* from 9 on/)])
    },
  )

  it('[R25] that learns that it lacks records notes it on disk, reports it when it reconnects, and counts as complete when it has them', () => {
    member.follow(LINK, 2 as Epoch)
    hear({ kind: 'refuse', epoch: 2 as Epoch, reason: 'it ends at 30, but 40 was confirmed' })
    expect(taken()).toEqual(['send welcome', 'persist {"epoch":0,"isFilling":false}', 'warn', 'closeLink'])
    records.handlePersisted()
    member.follow(LINK, 2 as Epoch)
    expect(ready.splice(0)).toMatchObject([{ message: { kind: 'welcome', isBehind: true } }])
    hear(cut(30, 30))
    hear(append([batch(30)], 35))
    Object.assign(log, { logEndOffset: 35, highWatermark: 30 })
    log.epochStarts.push({ epoch: 2 as Epoch, startOffset: 30 as Offset })
    expect(records.current.isBehind).toBe(true)
    Object.assign(log, { syncedOffset: 35 })
    member.handleSynced()
    expect(records.current.isBehind).toBe(false)
  })

  it('[R4] confirms only synced records, and commits no further than they go', () => {
    align()
    hear(append([batch(30), batch(35)], 40))
    Object.assign(log, { logEndOffset: 40 })
    expect(taken()).toEqual(['append to 35', 'append to 40', 'commit 30'])
    Object.assign(log, { syncedOffset: 35, highWatermark: 30 })
    member.handleSynced()
    expect(taken()).toEqual(['commit 35', 'send synced 35'])
  })

  it('answers a heartbeat', () => {
    align(10)
    hear(append([], 10))
    expect(taken()).toEqual(['send synced 30'])
  })

  it('repeats its confirmation while a large message delays the heartbeats behind it, but not for the pieces of a snapshot', () => {
    member.follow(LINK, 2 as Epoch)
    member.handleProgress()
    expect(taken(), 'before it is asked').toEqual(['send welcome'])
    hear(cut(30, 10))
    taken()
    member.handleProgress()
    expect(taken()).toEqual(['send synced 30'])
    hear({ kind: 'snapshot', beginOffset: 20 as Offset, bytes: 9 })
    taken()
    member.handleProgress()
    expect(taken()).toEqual([])
  })

  it.each([
    ['leaves a gap', () => batch(31)],
    ['is there already', () => batch(25)],
    ['has a newer epoch than its leader', () => batch(30, 3)],
    ['has an epoch that goes back', () => batch(30, 0)],
  ])('ends the link when a batch %s', (_, made) => {
    align(10)
    hear(append([made()]))
    expect(taken()).toEqual(['closeLink'])
    expect(member.link).toBeUndefined()
  })

  it('closes the link if the leader sends a message in the wrong state', () => {
    member.follow(LINK, 2 as Epoch)
    hear(append())
    expect(taken()).toEqual(['send welcome', 'closeLink'])
  })

  it('answers a new leader only when the disk has finished the work for the old one', () => {
    member.follow(LINK, 2 as Epoch)
    hear(cut(25))
    taken()
    member.follow(2, 3 as Epoch)
    expect(taken()).toEqual(['closeLink'])
    member.handleLogChanged()
    expect(taken()).toEqual(['send welcome'])
  })
})

describe('a follower whose log is filled from the start', () => {
  it('does not confirm everything until its record says that its state is complete', () => {
    member.follow(LINK, 2 as Epoch)
    hear({ kind: 'reset', offset: 100 as Offset })
    expect(taken()).toEqual(['send welcome', 'persist {"epoch":0,"isFilling":true}'])
    records.handlePersisted()
    member.handlePersisted()
    expect(taken()).toEqual(['reset 100'])
    Object.assign(log, {
      logStartOffset: 100,
      highWatermark: 100,
      syncedOffset: 100,
      logEndOffset: 100,
      epochStarts: [],
    })
    member.handleLogChanged()
    expect(taken()).toEqual(['send synced 99'])
    hear({ kind: 'snapshot', beginOffset: 103 as Offset, bytes: 1 })
    hear({ kind: 'chunk', bytes: new Uint8Array(1) })
    hear({ kind: 'chunk', bytes: new Uint8Array(0) })
    hear(append([batch(100), batch(105)], 107))
    expect(taken()).toEqual(['beginSnapshot', 'addChunk', 'finishSnapshot'])
    member.handleChunkTaken()
    member.handleLogChanged()
    expect(taken()).toEqual(['send synced 100', 'send synced 100', 'append to 105', 'append to 110'])
    Object.assign(log, { logEndOffset: 110, syncedOffset: 110 })
    member.handleSynced()
    expect(taken()).toEqual(['commit 107', 'persist {"epoch":0,"isFilling":false}', 'send synced 106'])
    records.handlePersisted()
    member.handlePersisted()
    expect(taken()).toEqual(['send synced 110'])
  })

  it('is emptied if it is started again before that, because its state is lost', () => {
    records.update({ isFilling: true })
    records.handlePersisted()
    taken()
    member.follow(LINK, 2 as Epoch)
    expect(taken()).toEqual(['reset 0'])
    Object.assign(log, { syncedOffset: 0, logEndOffset: 0, highWatermark: 0, epochStarts: [] })
    member.handleLogChanged()
    expect(taken()).toEqual(['send welcome'])
  })

  it('first gives up what it is receiving when the link closes', () => {
    align(10)
    hear({ kind: 'cleaned', endOffset: 50 as Offset, epochStarts: [] })
    taken()
    member.follow(2, 2 as Epoch)
    expect(taken()).toEqual(['closeLink'])
    member.handleLogChanged()
    expect(taken()).toEqual(['abandon'])
    member.handleLogChanged()
    expect(taken()).toEqual(['send welcome'])
  })

  it('closes the link if the disk has no space for what it receives, and begins again on the next link', () => {
    align(10)
    hear({ kind: 'cleaned', endOffset: 50 as Offset, epochStarts: [] })
    taken()
    member.handleLogUnchanged()
    expect(taken()).toEqual(['closeLink'])
    member.follow(2, 2 as Epoch)
    expect(taken()).toEqual(['send welcome'])
    hear(cut(30, 10))
    expect(taken()).toEqual(['send synced 30'])
  })

  it('answers on the next link if the disk had no space for what came on the last one', () => {
    align(10)
    hear({ kind: 'cleaned', endOffset: 50 as Offset, epochStarts: [] })
    member.follow(2, 2 as Epoch)
    taken()
    member.handleLogUnchanged()
    expect(taken()).toEqual(['send welcome'])
  })
})
