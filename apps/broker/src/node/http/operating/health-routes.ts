import { countSchema, HEALTH_ENDPOINT, type Health, type JsonSchema, objectSchema } from '@gomq/api'
import type { FastifyReply, FastifyRequest } from 'fastify'
import type { Broker } from '../../../broker.js'
import { statsOf } from '../../../measuring/stats.js'
import type { AlertMonitor } from '../../operations/alerts/alert-monitor.js'
import { isLetIn } from '../access/requester.js'
import type { UncertifiedClients } from '../access/uncertified-clients.js'
import { sendProblem } from '../problem.js'
import type { Route } from '../route.js'

const REASON: JsonSchema = {
  type: 'string',
  description: 'Why publishes are not accepted or the log cannot be read, and what to do.',
}

/** `/healthz`: the process works and need not be restarted. `/readyz`: the broker accepts clients. */
export function healthRoutes(broker: Broker, uncertified: UncertifiedClients, watch?: AlertMonitor): Route[] {
  // The reasons contain names and addresses of brokers, so not everyone may see them.
  const maySeeDetails = (request: FastifyRequest) =>
    !uncertified.has(request) && (broker.users?.count === 0 || isLetIn(request))
  return [
    {
      method: 'GET',
      paths: [HEALTH_ENDPOINT.path],
      permission: 'open',
      summary:
        'Whether the process is alive, with current counts. Once there are users, only those who may read the metrics get the counts.',
      answers: {
        200: {
          description: 'The process is alive, even while no publish can be stored: a restart would not help.',
          schema: {
            type: 'object',
            properties: {
              status: { const: 'ok' },
              publishes: { enum: ['refused', 'waiting'], description: 'Present only while no publish is stored.' },
              reason: REASON,
              troubles: countSchema('Number of alerts in `/v1/troubles`. Group alerts may be up to ten seconds old.'),
            },
            required: ['status'],
            additionalProperties: { type: 'integer' },
          },
        },
      },
      problems: [500],
      handle: (request, reply): Health | FastifyReply => {
        if (broker.state === 'failed')
          return sendProblem(reply, 'STORAGE_FAILED', 'the broker has failed and is about to exit; its log says why')
        const { outage } = broker
        const publishes = outage && { publishes: outage.publishes }
        if (!maySeeDetails(request)) return { status: 'ok', ...publishes }
        const reason = broker.logFault ?? outage?.reason
        const troubles = watch && { troubles: watch.known().length }
        return { status: 'ok', ...publishes, ...(reason && { reason }), ...troubles, ...broker.stats }
      },
    },
    {
      method: 'GET',
      paths: ['/readyz'],
      permission: 'open',
      summary: 'Whether clients may be sent here, and the next broker may be restarted.',
      answers: {
        200: {
          description:
            'The broker is ready: it leads, or is in sync with the leader. Publishes may still be refused while the disk is nearly full, but consumers can continue.',
          schema: objectSchema(
            { status: { const: 'ready' }, publishes: { enum: ['taken', 'refused'] }, reason: REASON },
            ['reason'],
          ),
        },
      },
      problems: [503],
      handle: (request, reply) => {
        const { outage, state, logFault } = broker
        const isDetailed = maySeeDetails(request)
        // On a full disk not even acknowledgements are stored.
        if (broker.disk.isFull)
          return sendProblem(reply, 'DISK_FULL', outage?.reason ?? 'the disk of the broker is full', 503)
        if (broker.isUnfit)
          return sendProblem(reply, 'UNAVAILABLE', isDetailed ? logFault! : "the disk fails; the broker's log says how")
        if (outage?.publishes === 'waiting')
          return sendProblem(
            reply,
            'UNAVAILABLE',
            isDetailed ? outage.reason : "no publish is stored at the moment; the broker's log says why",
          )
        if (state !== 'serving' && (state !== 'following' || broker.leader === undefined))
          return sendProblem(reply, 'UNAVAILABLE', `the broker is ${state} and takes no clients`)
        if (broker.isBehind)
          return sendProblem(
            reply,
            'UNAVAILABLE',
            statsOf(broker).isDiskSlow
              ? 'the broker is not in sync, because its disk is slow'
              : 'the broker is not in sync yet: it still copies the log, or compacts its copy',
          )
        if (outage === undefined)
          return { status: 'ready', publishes: 'taken', ...(isDetailed && logFault && { reason: logFault }) }
        return { status: 'ready', publishes: 'refused', ...(isDetailed && { reason: outage.reason }) }
      },
    },
  ]
}
