import type { JSX } from 'preact'
import { call } from '../broker.js'
import { AddForm } from '../jobs/job-forms.js'
import { useFormButton } from '../parts/form-card.js'
import { Heading } from '../parts/heading.js'
import { Failure, Loaded } from '../parts/loaded.js'
import { Switch } from '../parts/switch.js'
import { usePermissions } from '../permissions.js'
import { usePlace } from '../place.js'
import { usePolled } from '../poll.js'
import { countText } from '../words.js'
import { isInTrouble } from './health.js'
import { useQueueRows } from './queue-rows.js'
import { QueueTable } from './queue-table.js'

/** Number of rows that are drawn at first. Sorting and filtering cover all queues. */
const ROWS = 50

/** All queues, those in trouble first. */
export function QueuesPage(): JSX.Element {
  const known = usePolled(call('getTroubles', {}))
  const queues = useQueueRows(known.answer?.troubles)
  const [typed, setTyped] = usePlace('filter', '')
  const text = typed.trim().toLowerCase()
  const [which, setWhich] = usePlace<'all' | 'troubled'>('which', 'all')
  const [rowsMax, setRowsMax] = usePlace('rows', ROWS)
  const [addButton, closeAdd] = useFormButton('Enqueue the first job')
  const { mayPublish } = usePermissions()
  const all = (queues.answer ?? []).filter(({ name, label, reason }) =>
    `${name} ${label} ${reason}`.toLowerCase().includes(text),
  )
  const troubled = all.filter(isInTrouble)
  const listed = { all, troubled }[which]
  return (
    <>
      <header>
        <Heading title="Queues" />
        <div class="buttons">
          <Switch
            current={which}
            onChange={setWhich}
            choices={[
              ['all', `All ${countText(all.length)}`],
              ['troubled', `In trouble ${countText(troubled.length)}`],
            ]}
          />
          <input
            type="search"
            aria-label="Filter queues"
            placeholder="Name or reason"
            value={typed}
            onInput={(event) => setTyped(event.currentTarget.value)}
          />
        </div>
      </header>
      {queues.error === undefined && <Failure error={known.error} />}
      {/* Without its alerts, a failing queue would seem healthy. */}
      <Loaded from={known.answer === undefined ? { ...queues, answer: undefined } : queues}>
        {({ length }) => (
          <QueueTable
            queues={listed}
            rowsMax={rowsMax}
            filter={`${which} ${text}`}
            empty={
              length > 0
                ? 'No queue matches.'
                : 'There are no queues yet. A queue is created by its first job or worker.'
            }
          />
        )}
      </Loaded>
      {mayPublish && queues.answer?.length === 0 && <p class="buttons">{addButton}</p>}
      {closeAdd && <AddForm onClose={closeAdd} />}
      {listed.length > rowsMax && (
        <p class="buttons">
          <button type="button" onClick={() => setRowsMax(rowsMax + 2 * ROWS)}>
            Show more
          </button>
          <span class="dim">
            {countText(rowsMax)} of {countText(listed.length)}
          </span>
        </p>
      )}
    </>
  )
}
