import { GomqError, nounsOf, topicOf } from '@gomq/protocol'
import type { Schedule } from '../state/delays/schedules.js'
import type { Principal } from './principal.js'

/** Whether the user may see a schedule: it may change it, or may read or administer its topic. */
export function maySeeSchedule(principal: Principal, { message, user }: Schedule): boolean {
  const topic = topicOf(message)
  return principal.maySee(topic) || mayChangeSchedule(principal, topic, user)
}

/** The error for a schedule that does not exist, or that the user may not see. */
export function noSuchSchedule(name: string): GomqError {
  return new GomqError('NO_SUCH_SCHEDULE', `no schedule has the name ${JSON.stringify(name.slice(0, 80))}`)
}

/** Whether the user may change or run a schedule. @param owner  see {@link Schedule.user} */
export function mayChangeSchedule(principal: Principal, topic: string, owner: string | undefined): boolean {
  return (
    principal.mayPublish(topic) && (owner === undefined || owner === principal.user || principal.mayManage([topic]))
  )
}

/**
 * Returns the check of the permission to change the schedule with this name. It takes the schedule's present topic and
 * owner, and throws NOT_AUTHORIZED. The error names the topic only if the user may see the schedule.
 */
export function scheduleGuard(principal: Principal, name: string): (topic: string, owner?: string) => void {
  return (topic, owner) => {
    if (mayChangeSchedule(principal, topic, owner)) return principal.publishes(topic)
    if (principal.maySee(topic)) principal.publishes(topic)
    const whose = principal.mayPublish(topic) ? 'of another user' : `whose ${nounsOf(topic).topic} is not yours`
    throw new GomqError(
      'NOT_AUTHORIZED',
      `the name ${JSON.stringify(name)} is taken by a schedule ${whose}; choose another name`,
    )
  }
}
