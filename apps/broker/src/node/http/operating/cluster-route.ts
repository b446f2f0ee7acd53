import type { BrokerStatus, ClusterStatus } from '@gomq/cluster'
import type { Broker } from '../../../broker.js'
import { REPLICAS_MAX } from '../../../limits.js'
import { parseBody } from '../fields/body.js'
import { flag, required, wholeNumber } from '../fields/field.js'
import { type JsonSchema, objectSchema } from '../fields/json-schema.js'
import { parseQuery } from '../fields/query.js'
import type { Route } from '../route.js'

const ROLES = ['joining', 'member', 'leader', 'suspended']
const NUMBER_OR_NULL: JsonSchema = { type: ['integer', 'null'] }
const TEXT_OR_NULL: JsonSchema = { type: ['string', 'null'] }

const QUERY = {
  local: flag('Whether this broker answers for itself, also while another leads.'),
}

const BROKER: JsonSchema = objectSchema({
  id: { type: 'string' },
  storeId: { type: 'string', description: 'Identity of its data directory: another one after the disk was emptied.' },
  role: { enum: [...ROLES, 'gone'] },
  addresses: {
    type: ['object', 'null'],
    description: 'Null for a broker that is gone, and for a broker without a cluster.',
    properties: { tcp: { type: 'string' }, http: { type: 'string' }, replication: { type: 'string' } },
    required: ['tcp', 'http', 'replication'],
    additionalProperties: false,
  },
  version: { type: 'string' },
  featureLevelMax: {
    ...NUMBER_OR_NULL,
    description: 'The highest feature level of a log that it reads; null for a broker that is gone.',
  },
  startedAtMs: {
    ...NUMBER_OR_NULL,
    description: 'When its process started, ms since 1970 by its clock; null where this broker does not know.',
  },
  isInSync: { type: 'boolean', description: 'Whether it has everything that is acknowledged, and may be elected.' },
  logEndOffset: { ...NUMBER_OR_NULL, description: 'Null where this broker does not know.' },
  lag: {
    ...NUMBER_OR_NULL,
    description: "Offsets behind the leader's log end; null where this broker does not know.",
  },
})

const SCHEMA = objectSchema({
  id: { type: 'string', description: 'Of the broker that answers.' },
  clusterUuid: {
    type: 'string',
    description: 'Empty until it belongs to a cluster, and for a broker without a cluster.',
  },
  replicas: { type: 'integer' },
  epoch: { type: 'integer' },
  role: { enum: ROLES },
  leaderId: TEXT_OR_NULL,
  highWatermark: { type: 'integer', description: 'End of what has committed, exclusive.' },
  featureLevel: {
    ...NUMBER_OR_NULL,
    description:
      'Feature level of the log: brokers that read only lower levels cannot use it. Null while the broker does not know.',
  },
  publishes: {
    enum: ['taken', 'refused', 'waiting'],
    description: 'Whether publishes are stored; `waiting`: publishers get no answer until they can be stored.',
  },
  trouble: { ...TEXT_OR_NULL, description: 'Why they are not, or what else is wrong; null if all is well.' },
  brokers: { type: 'array', items: BROKER },
})

const CHANGE_FIELDS = {
  replicas: required(
    wholeNumber(1, REPLICAS_MAX, 'How many brokers keep the log. More than half of them must have a message.'),
  ),
}

/**
 * `GET /v1/cluster`: the cluster as the leader knows it, because only the leader knows the log end offset of each
 * broker. If no broker leads, the answer is what this broker knows. `PUT` changes the number of replicas.
 */
export function clusterRoutes(broker: Broker): Route[] {
  const shown = () => ({ id: broker.id, ...clusterJson(broker.cluster), featureLevel: broker.featureLevel ?? null })
  return [
    {
      method: 'GET',
      paths: ['/v1/cluster'],
      right: 'monitor',
      summary:
        'The cluster as its leader sees it, or this broker if there is no leader. A broker without a cluster describes itself.',
      query: QUERY,
      answers: {
        200: {
          description: 'The leader, the brokers in sync, and the progress of each, as far as this broker knows.',
          schema: SCHEMA,
        },
      },
      handle: (request) => {
        parseQuery(request, QUERY)
        return shown()
      },
    },
    {
      method: 'PUT',
      paths: ['/v1/cluster'],
      right: 'administer',
      summary: 'Changes how many brokers keep the log, while the cluster works. Answers when the change is committed.',
      body: CHANGE_FIELDS,
      answers: { 200: { description: 'The cluster as it is now.', schema: SCHEMA } },
      problems: [413, 415],
      handle: async (request) => {
        await broker.resizeCluster(parseBody(CHANGE_FIELDS, request.body, '{"replicas": 5}').replicas)
        return shown()
      },
    },
  ]
}

function clusterJson(status: ClusterStatus): object {
  const { clusterUuid, replicas, epoch, role, leaderId, highWatermark, outage, trouble, brokers } = status
  return {
    ...{ clusterUuid, replicas, epoch, role, leaderId: leaderId ?? null, highWatermark },
    ...{ publishes: outage?.publishes ?? 'taken', trouble: trouble ?? null },
    brokers: brokers.map(brokerJson),
  }
}

function brokerJson(status: BrokerStatus): object {
  const { id, storeId, role, addresses, version, featureLevelMax, startedAtMs, isInSync, logEndOffset, lag } = status
  return {
    ...{ id, storeId, role, addresses: addresses ?? null, version, featureLevelMax: featureLevelMax ?? null },
    ...{ startedAtMs: startedAtMs ?? null, isInSync, logEndOffset: logEndOffset ?? null, lag: lag ?? null },
  }
}
