import { type ClusterInfo, countsAsInSync } from '@gomq/api'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { COUNT, type Typed } from '../amounts.js'
import { call } from '../broker.js'
import { Change } from '../parts/change.js'
import { AmountField } from '../parts/fields.js'
import { FormCard, useFormButton } from '../parts/form-card.js'
import { Heading } from '../parts/heading.js'
import { Loaded } from '../parts/loaded.js'
import { Moment } from '../parts/moment.js'
import { Table } from '../parts/table.js'
import { usePermissions } from '../permissions.js'
import { usePolled } from '../poll.js'
import { countText, sentenceOf } from '../words.js'

/** The brokers that keep the log. */
export function ClusterPage(): JSX.Element {
  const cluster = usePolled(call('getCluster', {}))
  const { mayAdminister } = usePermissions('#')
  const [resizeButton, closeResize] = useFormButton('Resize')
  // A single broker has no id of a cluster.
  const replicas = cluster.answer?.clusterUuid ? cluster.answer.replicas : undefined
  return (
    <>
      <header>
        <Heading title="Cluster" />
        {mayAdminister && replicas !== undefined && <div class="buttons">{resizeButton}</div>}
      </header>
      {closeResize && <ResizeForm replicas={replicas!} onClose={closeResize} />}
      <Loaded from={cluster}>
        {({ leaderId, publishes, trouble, brokers, highWatermark }) => (
          <>
            <p class="sub">
              {leaderText({ leaderId, publishes }, cluster.isOld)} The log ends at offset {countText(highWatermark)}.
              {replicas !== undefined && ` The number of replicas is ${replicas}.`}
            </p>
            {(publishes !== 'taken' || trouble !== null) && (
              <div class="need" role="alert">
                {publishes !== 'taken' && <strong>Publishes are {publishes}.</strong>}{' '}
                {trouble !== null && sentenceOf(trouble)}
              </div>
            )}
            <Table
              label="Brokers"
              entries={brokers}
              keyOf={({ id }) => id}
              empty="This is a single broker, without a cluster."
              columns={[
                { head: 'Broker', cell: ({ id }) => id },
                { head: 'Role', cell: ({ role }) => (role === 'gone' ? <span class="bad">gone</span> : role) },
                { head: 'In sync', cell: (broker) => (countsAsInSync(broker) ? 'yes' : <span class="warn">no</span>) },
                { head: 'Lag', isNumber: true, cell: ({ lag }) => (lag === null ? '–' : countText(lag)) },
                { head: 'Version', cell: ({ version }) => version || '–' },
                {
                  head: 'Started',
                  cell: ({ startedAtMs }) => <Moment at={startedAtMs} />,
                },
              ]}
            />
          </>
        )}
      </Loaded>
    </>
  )
}

function leaderText({ leaderId, publishes }: Pick<ClusterInfo, 'leaderId' | 'publishes'>, isOld: boolean): string {
  if (isOld) return 'It is not known which broker leads now.'
  if (leaderId === null) return 'There is no leader.'
  return publishes === 'waiting' ? `${leaderId} is elected, but stores nothing.` : `${leaderId} leads.`
}

function ResizeForm({
  replicas: before,
  onClose,
}: {
  readonly replicas: number
  readonly onClose: () => void
}): JSX.Element {
  const [typed, setTyped] = useState<Typed>(before)
  const replicas = typeof typed === 'number' ? typed : before
  const field = (
    <AmountField
      label="Replicas"
      name="replicas"
      unit={COUNT}
      initial={before}
      placeholder={String(before)}
      onChange={setTyped}
    />
  )
  return (
    <FormCard title="Resize the cluster" fields={field} onClose={onClose}>
      <Change
        isSubmit
        label="Save"
        isDisabled={replicas === before}
        confirmation={`Change the number of replicas from ${before} to ${replicas}? A message is then acknowledged when it is on ${Math.floor(replicas / 2) + 1} of them.`}
        operation="resizeCluster"
        input={{ replicas }}
        done={() => `The number of replicas is ${replicas}.`}
        onDone={onClose}
      />
    </FormCard>
  )
}
