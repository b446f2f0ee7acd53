import type { MessageHistory, MessageInGroup } from '@gomq/api'
import { namesText } from '../words.js'

/** Texts for the states, for one group and for several. States that may need an operator come first. */
const STATES: Readonly<Record<MessageInGroup['state'], readonly [one: string, several: string]>> = {
  dead: ['has made it a dead letter', 'have made it a dead letter'],
  waiting: ['retries it later', 'retry it later'],
  inWork: ['is processing it', 'are processing it'],
  returned: ['has not finished it', 'have not finished it'],
  ahead: ['has not reached it', 'have not reached it'],
  cancelled: ['does not retry it', 'do not retry it'],
  missed: ['has missed it', 'have missed it'],
  passedOver: ['skipped it', 'skipped it'],
  done: ['is done with it', 'are done with it'],
  unknown: ['is done with it, or it was cancelled', 'are done with it, or it was cancelled'],
}
const BY_WEIGHT = Object.keys(STATES) as MessageInGroup['state'][]

/** The state of a message in one sentence. */
export function historyText(groups: readonly Pick<MessageInGroup, 'group' | 'state'>[]): string {
  const parts = BY_WEIGHT.flatMap((state) => {
    const names = groups.filter((group) => group.state === state).map(({ group }) => group)
    return names.length === 0 ? [] : [`${namesText(names)} ${STATES[state][names.length === 1 ? 0 : 1]}`]
  })
  return `${parts.join(', ')}.`
}

/** Sorts the groups so that those which may need an operator come first. */
export function seriousFirst(groups: readonly MessageInGroup[]): MessageInGroup[] {
  return [...groups].sort((a, b) => BY_WEIGHT.indexOf(a.state) - BY_WEIGHT.indexOf(b.state))
}

/** ` by shop-1, user ann`. Empty: the publisher is not known. */
export function publisherText({ clientId, user, schedule }: MessageHistory): string {
  const names = [clientId, user && `user ${user}`, schedule && `the schedule ${schedule}`].filter(Boolean)
  return names.length === 0 ? '' : ` by ${names.join(', ')}`
}
