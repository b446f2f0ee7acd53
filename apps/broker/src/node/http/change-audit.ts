import { OPERATIONS } from '@gomq/api'
import { isOfQueue } from '@gomq/protocol'
import type { FastifyRequest } from 'fastify'
import { logChange } from '../../audited-change.js'
import type { Broker } from '../../broker.js'
import type { BrokerLog } from '../../broker-log.js'
import { auditOf } from './access/requester.js'

/**
 * Notes what a change is about before it runs, because it may remove that: the queue of a job, or the jobs of a queue.
 * @returns a function that writes the audit line, once the change has succeeded
 */
export function beginAudit(broker: Broker, log: BrokerLog, request: FastifyRequest): (answer: unknown) => void {
  const input = fieldsOf(request.method === 'DELETE' ? request.query : request.body)
  // A worker that saves its place is no operator.
  if (request.routeOptions.url === OPERATIONS.updateJob.path && typeof input['receipt'] === 'string')
    return () => undefined
  const { id, name } = input
  const listing = broker.state === 'serving' ? broker.listing : undefined
  const group = (typeof id === 'string' ? listing?.groupOfJob(id) : undefined) ?? input['group']
  const { method, path } = OPERATIONS.deleteGroup
  const isDeletion = request.method === method && request.routeOptions.url === path
  const count = isDeletion && isOfQueue(String(name)) ? listing?.jobCountOf(String(name)) : undefined
  return (answer) => logChange(log, auditOf(request), { ...input, group }, { count, ...fieldsOf(answer) })
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {}
}
