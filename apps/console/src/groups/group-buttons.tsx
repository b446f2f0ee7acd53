import type { GroupInfo } from '@gomq/api'
import { isOfQueue } from '@gomq/protocol'
import type { JSX } from 'preact'
import { Change } from '../parts/change.js'
import { groupText, messagesText, pageUrl } from '../words.js'
import { pauseChoices } from './pause-choices.js'

interface ButtonProps {
  readonly group: GroupInfo
}

/** Pauses or resumes a group or a queue. */
export function PauseButton({ group }: ButtonProps): JSX.Element {
  const { name, lag, isLagExact, inWork } = group
  const lagText = `${isLagExact ? '' : 'up to '}${messagesText(lag)}`
  const [resume, pause] = isOfQueue(name)
    ? ['Let the workers take jobs again?', 'Stop starting jobs? Running jobs continue, and jobs can still be enqueued.']
    : [
        `Resume, with a lag of ${lagText}?`,
        `Stop delivering messages? Consumers finish the ${messagesText(inWork)} that they have. The remaining work waits: ${lagText}.`,
      ]
  return (
    <>
      {pauseChoices(group.isPaused, group.pausedUntil !== undefined).map((label, place) => (
        <Change
          key={place}
          label={label}
          confirmation={label === 'Pause' ? pause : resume}
          operation="setGroup"
          input={{ name, isPaused: label === 'Pause' }}
          done={() => `${groupText(name)} is ${label === 'Pause' ? 'paused' : 'resumed'}.`}
        />
      ))}
    </>
  )
}

/** Purges or deletes a group or a queue. */
export function RemovalButtons({ group: { name } }: ButtonProps): JSX.Element {
  const isQueue = isOfQueue(name)
  return (
    <>
      <Change
        label="Purge"
        confirmation={`Drop all unfinished work? ${isQueue ? 'Finished jobs' : 'Dead letters'} stay.`}
        operation="purgeGroup"
        input={{ name }}
        done={() => `${groupText(name)} is purged.`}
      />
      <Change
        label="Delete"
        confirmation={`Delete ${groupText(name)}?`}
        operation="deleteGroup"
        input={{ name }}
        done={() => `${groupText(name)} is deleted.`}
        onDone={() => location.assign(pageUrl(isQueue ? 'queues' : 'groups'))}
      />
    </>
  )
}
