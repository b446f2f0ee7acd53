import type { GroupInfo, Trouble } from '@gomq/api'
import type { ComponentChildren, JSX } from 'preact'
import { brokerNowMs } from '../clock.js'
import { ageText, WaitRemedy } from '../jobs/job-waits.js'
import { jobsText } from '../jobs/job-words.js'
import { byLevel, type Level } from '../level.js'
import { Mark } from '../mark.js'
import { inPlace, useFrozen } from '../steady.js'
import { groupUrl, pageUrl } from '../words.js'
import { levelOf, waitText } from './health.js'

/** The kinds of alerts that would only repeat another line. */
const REPEATED = ['dead', 'noWorker', 'unhandled', 'paused', 'behind']

interface Line {
  readonly key: string
  readonly level: Level
  readonly text: ComponentChildren
  readonly remedy?: ComponentChildren
}

/** The alerts of a queue and why its jobs wait, the worst first, each with what to do. */
export function QueueStatus(props: { readonly queue: GroupInfo; readonly troubles: readonly Trouble[] }): JSX.Element {
  const { queue, troubles } = props
  const { name, waits = [], dead, mayChange } = queue
  const lines = troubles
    .filter(({ kind }) => !REPEATED.includes(kind))
    .map(({ kind, text }): Line => ({ key: kind, level: 'bad', text }))
  for (const wait of waits) {
    const oldest = wait.count === 1 ? 'This job' : 'The oldest'
    lines.push({
      key: JSON.stringify([
        wait.reason,
        wait.tenant,
        wait.kind,
        wait.others,
        !wait.postponements,
        !wait.heldBy,
        wait.isIsolating,
        wait.isPlanned,
      ]),
      level: levelOf(wait, brokerNowMs()),
      text: (
        <>
          {waitText(wait)}.{' '}
          <small>
            {wait.job === undefined ? oldest : <a href={pageUrl('jobs', wait.job)}>{oldest}</a>} {ageText(wait)}
          </small>
        </>
      ),
      remedy: <WaitRemedy group={name} {...{ wait, mayChange }} />,
    })
  }
  if (dead > 0)
    lines.push({
      key: 'dead',
      level: 'warn',
      text: `${jobsText(dead)} failed permanently.`,
      remedy: (
        <a class="button" href={groupUrl(name, { state: 'dead' })}>
          See the errors
        </a>
      ),
    })
  lines.sort(byLevel)
  const [held, area] = useFrozen(lines)
  const shown = inPlace(held, lines, ({ key }) => key)
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, and the keyboard must reach it for that
    <section class="panel status" aria-label="Why jobs wait" tabIndex={0} {...area}>
      <h2>Why jobs wait {shown.length > 2 && <small>{shown.length} reasons</small>}</h2>
      {shown.map((line) => (
        <div key={line.key} class={lines.includes(line) ? 'line' : 'line gone'}>
          <Mark level={line.level} />
          <p>{line.text}</p>
          {line.remedy}
        </div>
      ))}
      {shown.length === 0 && <p class="none">No job is waiting.</p>}
    </section>
  )
}
