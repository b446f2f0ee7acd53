import type { JSX } from 'preact'
import { Heading, Paged } from '../parts.js'
import { QueueTable } from './queue-table.js'

/** All queues, by name. */
export function QueuesPage(): JSX.Element {
  return (
    <>
      <Heading title="Queues" />
      <Paged list="listQueues" input={{}}>
        {(queues) => <QueueTable queues={queues} />}
      </Paged>
    </>
  )
}
