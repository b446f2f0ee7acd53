import type { JSX } from 'preact'
import { call } from '../broker.js'
import { Heading, Loaded, Moment, Table } from '../parts.js'
import { usePolled } from '../poll.js'
import { countText, sentenceOf } from '../words.js'

/** The brokers that keep the log. */
export function ClusterPage(): JSX.Element {
  const cluster = usePolled(call('getCluster', {}))
  return (
    <>
      <Heading title="Cluster" />
      <Loaded from={cluster}>
        {({ leaderId, publishes, trouble, brokers, highWatermark }) => (
          <>
            <p class="sub">
              {leaderId === null ? 'There is no leader.' : `${leaderId} leads.`} The log ends at offset{' '}
              {countText(highWatermark)}.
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
                { head: 'In sync', cell: ({ isInSync }) => (isInSync ? 'yes' : <span class="warn">no</span>) },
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
