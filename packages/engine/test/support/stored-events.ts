import assert from 'node:assert/strict'
import type { EventValue } from '@gomq/protocol'
import { continuesUnit, isControl, recordCountOf, topicOf, unpackValue } from '@gomq/protocol'
import { storedRecord } from '../../src/records/stored-record.js'
import { decodeControlBatch } from '../../src/state/control-record.js'
import type { EngineBench } from './engine-bench.js'

const TOPIC = '$events/q'

/** The readable events of the queue `q`. Checks that the atomic unit of each stores such an outcome. */
export function storedEvents({ log, state }: EngineBench): EventValue[] {
  return log.flatMap((batch, at) => {
    if (topicOf(batch) !== TOPIC || state.isDead(TOPIC, batch)) return []
    const last = log.slice(at).find((each) => !continuesUnit(each))!
    assert(isControl(last), 'events are stored alone')
    const outcomes = decodeControlBatch(last).flatMap((record): string[] => {
      if (record.kind === 'groupProgress') return record.failed ? ['failed'] : []
      return record.kind === 'jobsChanged' ? record.changes.map(({ stage }) => stage.replace('done', 'completed')) : []
    })
    return Array.from({ length: recordCountOf(batch) }, (_, i) => {
      const event = unpackValue(storedRecord(batch, i).value) as EventValue
      assert(outcomes.includes(event.type), `the event ${event.type} is stored without its outcome`)
      return event
    })
  })
}
