import { tableLimitsOf } from '@gomq/engine'
import type { BrokerLog } from '../../broker-log.js'
import { memoryPlan } from '../../memory-plan.js'
import type { Configuration } from '../configuration/configuration.js'

/** Logs the memory, and the limits that follow from it. */
export function logMemory(configuration: Configuration, log: BrokerLog): void {
  const { memoryBytes, notesBytesMax } = configuration
  if (memoryBytes === undefined) return
  const { budgetBytes } = memoryPlan(memoryBytes)
  log.info(
    { memoryBytes, budgetBytes, notesBytesMax, ...tableLimitsOf(configuration) },
    'the memory limits these tables',
  )
}
