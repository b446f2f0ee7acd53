import type { Erasure } from '@gomq/api'
import type { JSX } from 'preact'
import { call } from '../broker.js'
import { Change } from '../parts/change.js'
import { Moment } from '../parts/moment.js'
import { Table } from '../parts/table.js'
import { usePermissions } from '../permissions.js'
import { usePolled } from '../poll.js'
import { countText, namesText } from '../words.js'

const STAGES: Readonly<Record<Erasure['stage'], string>> = {
  log: 'erases in the log',
  archive: 'searches the archive',
  objects: 'rewrites the archive',
  disks: 'scrubs the disks',
  done: 'done',
  incomplete: 'incomplete',
}

/** The recent erasures, and the scrub that wipes removed messages from the files. It is for those who may monitor. */
export function Erasures(): JSX.Element {
  const erasures = usePolled(call('listErasures', {}), 5000).answer?.items ?? []
  const scrub = usePolled(call('getScrub', {}), 5000)
  const { mayAdminister } = usePermissions('#')
  const waiting = scrub.answer?.brokers.filter(({ isDone }) => !isDone).map(({ id }) => id) ?? []
  return (
    <>
      <h2>Erasures</h2>
      <div class="buttons">
        <span class="dim">
          Removed messages stay in the files until the cleaner or a scrub reaches them.{' '}
          {scrub.answer?.isRequested &&
            (scrub.answer.isDone ? 'The last scrub has finished.' : `The scrub waits for ${namesText(waiting)}.`)}
        </span>
        {mayAdminister && (
          <Change
            label="Scrub now"
            confirmation="Wipe removed messages from the files of all brokers? This rewrites files, and can take long."
            operation="startScrub"
            input={{}}
            done={() => 'The scrub has started.'}
          />
        )}
      </div>
      <Table
        label="Erasures"
        entries={erasures}
        keyOf={({ id }) => id}
        columns={[
          { head: 'Topics', cell: ({ filter }) => <code>{filter}</code> },
          { head: 'Requested', cell: ({ askedAt }) => <Moment at={askedAt} /> },
          { head: 'Messages and jobs', isNumber: true, cell: ({ messages }) => countText(messages) },
          { head: 'Copies', isNumber: true, cell: ({ copies }) => countText(copies) },
          {
            head: 'State',
            cell: ({ stage, unreached }) =>
              unreached.length === 0 ? (
                STAGES[stage]
              ) : (
                <span class="bad">{`${STAGES[stage]}: ${unreached.join('; ')}`}</span>
              ),
          },
        ]}
      />
    </>
  )
}
