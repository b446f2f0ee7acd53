import { type GroupSettingsPart, PacketType } from '@gomq/protocol'
import {
  DEVICES_FEATURE,
  JOB_ROWS_FEATURE,
  QUEUE_CALLS_FEATURE,
  QUEUES_FEATURE,
  TENANTS_FEATURE,
} from '@gomq/protocol/internal'
import { expect, test } from 'vitest'
import { refusalOfNeeds } from '../../src/session/broker-features.js'
import { type BrokerAnswer, PendingRequests } from '../../src/session/pending-requests.js'
import { needsOf } from '../../src/session/publishing/transaction-form.js'
import { Outcome } from '../harness/messages.js'

const SETTINGS: [word: string, feature: string, settings: GroupSettingsPart][] = [
  ['rate', TENANTS_FEATURE, { rate: { count: 1, perMs: 1_000 } }],
  ['mqttErrors', TENANTS_FEATURE, { mqttErrors: 'retry' }],
  ['tenants', TENANTS_FEATURE, { tenants: { by: 'key' } }],
  ['keep', QUEUES_FEATURE, { keep: { done: { count: 1 } } }],
  ['burst', QUEUES_FEATURE, { rate: { count: 9, perMs: 1_000, burst: 2 } }],
  ['maxInterruptions', JOB_ROWS_FEATURE, { maxInterruptions: 0 }],
  ['perMs', QUEUE_CALLS_FEATURE, { rate: { count: 1, perMs: 86_400_000 } }],
  ['events', QUEUE_CALLS_FEATURE, { events: true }],
  ['storeQos0', DEVICES_FEATURE, { storeQos0: true }],
  ['keyOrTopic', DEVICES_FEATURE, { orderBy: 'keyOrTopic' }],
]

test.for(SETTINGS)(
  'a broker without %s refuses it with a job, and when a queue is created',
  ([word, missing, settings]) => {
    const hasFeature = (feature: string) => feature !== missing
    const refusal = { code: 'UNSUPPORTED_FEATURE', message: expect.stringContaining(word) }
    const refusalOfJob = (settings: GroupSettingsPart) => {
      const jobs = [{ group: 'g', ids: [], keepMs: 0, names: null, after: null, settings }]
      return refusalOfNeeds({ hasFeature }, () => needsOf({ batches: [], ids: undefined, jobs }))
    }
    expect(refusalOfJob(settings)).toMatchObject(refusal)
    expect(refusalOfJob({})).toBeUndefined()

    const outcome = new Outcome<BrokerAnswer>()
    const never = () => expect.unreachable()
    const port = {
      isEstablished: true,
      requestTimeoutMs: 1,
      hasFeature,
      nextRequestId: () => 1,
      openCall: never,
      send: never,
    }
    new PendingRequests(port).ask(
      { type: PacketType.QUEUEREQ, action: 'create', group: 'g', id: null, selection: null, settings },
      outcome,
      0,
    )
    expect(outcome.error).toMatchObject(refusal)
  },
)
