import type { BrokerInfo } from '../operations/broker.js'

/** Whether people are told that a broker is in sync. One that is gone stays in the set while no leader removes it. */
export function countsAsInSync({ isInSync, role }: Pick<BrokerInfo, 'isInSync' | 'role'>): boolean {
  return isInSync && role !== 'gone'
}
