import type { GroupView } from '@gomq/engine'
import { coveredSettings, ignoredOf, isPinned, pinnedSettingsOf } from '@gomq/engine'
import type { GroupSettingsPart } from '@gomq/protocol'
import {
  attemptsMaxOf,
  type PinChange,
  queueOf,
  REDRIVE_LABEL,
  redrivePolicyOf,
  tooSmallRateText,
  unappliedSettings,
} from '@gomq/protocol'

type StoredGroup = Pick<GroupView, 'name' | 'settings' | 'isPaused' | 'history'>

/** Says which part of a stored change has no effect, and why; undefined: all applies. */
export function unappliedWarning(after: GroupView, change: GroupSettingsPart & PinChange): string | undefined {
  const { name, settings } = after
  const small = tooSmallRateText(change, settings)
  if (small !== undefined || queueOf(name) === undefined) return small
  const queue = `the queue ${encodeURI(queueOf(name)!)}`
  const attemptsMax = attemptsMaxOf(name, settings)
  const kept = new Set(unappliedSettings(settings, change).filter((setting) => isPinned(after, setting)))
  const hasPolicy = change.labels?.[REDRIVE_LABEL] !== undefined
  if (hasPolicy && attemptsMaxOf(name, coveredSettings(name, pinnedSettingsOf(after))) > attemptsMax)
    kept.add('maxAttempts')
  if (kept.size > 0 && !change.pin)
    return `${queue} keeps its ${[...kept].join(', ')}, which an operator has pinned; unpin that, or pin the new value`
  if ((change.maxAttempts ?? 0) > attemptsMax)
    return `${queue} has a redrive policy with the lower maxReceiveCount ${attemptsMax}, which applies; raise that too`
  if ((redrivePolicyOf(name, change.labels)?.maxReceiveCount ?? 0) > attemptsMax)
    return `${queue} has the lower maxAttempts ${attemptsMax}, which applies; raise that too`
  return undefined
}

/** Says which of a producer's settings have no effect; undefined: all apply. */
export function ignoredSettingsWarning(queue: StoredGroup | undefined, given: GroupSettingsPart): string | undefined {
  const names = queue ? ignoredOf(queue, given) : []
  if (names.length === 0) return undefined
  return `the queue ${encodeURI(queueOf(queue!.name)!)} keeps its ${names.join(', ')}, because a producer may not change it; give it to the worker, or to PUT /v1/groups`
}
