import type { Trouble } from '@gomq/api'
import { maySeeReader } from '@gomq/engine'
import type { Broker } from '../../../broker.js'
import type { Handlers } from '../handler.js'
import { LongWork } from '../long-work.js'
import { AlertMonitor } from './alert-monitor.js'

/** Most alerts in one answer. */
const LISTED_MAX = 1_000

/** The operation that lists what needs an operator. */
export function alertList(broker: Broker, watch: AlertMonitor = new AlertMonitor(broker)): Handlers['getTroubles'] {
  return async ({ group }, { requester }) => {
    const isLimited = !requester.isMonitor
    const ofBroker = group === undefined ? watch.ofBroker() : []
    const isEtcdUnknown = !isLimited && broker.cluster.etcd === null
    const all = isLimited ? ofBroker.filter(isCritical).map(withoutReason) : ofBroker
    // Only the leader knows the groups. Another broker refuses, unless it can say that no publish is stored.
    if (broker.state === 'serving' || !all.some(isCritical)) {
      const work = new LongWork()
      for (const { alert, ...reader } of await (group === undefined ? watch.ofReaders() : watch.ofGroup(group))) {
        if (work.isPauseDue) await work.pause()
        if (maySeeReader(requester, reader)) all.push(isLimited ? withoutCount(alert) : alert)
      }
    }
    all.sort((a, b) => Number(isCritical(b)) - Number(isCritical(a)))
    return { troubles: all.slice(0, LISTED_MAX), count: all.length, isLimited, ...(isEtcdUnknown && { isEtcdUnknown }) }
  }
}

function isCritical({ severity }: Trouble): boolean {
  return severity === 'critical'
}

/** The jobs that name a missing group may be of topics that the user may not see. */
function withoutCount(alert: Trouble): Trouble {
  if (alert.subject !== 'missingGroup') return alert
  return { ...alert, text: `The group ${alert.group} does not exist, and jobs wait for its first worker.` }
}

/** The reason may have the names and addresses of brokers. */
function withoutReason(alert: Trouble): Trouble {
  const what = alert.kind === 'diskFailing' ? 'Stored messages cannot be written or read' : 'No publish is stored'
  return { ...alert, text: `${what}. The log of the broker says why.` }
}
