import type { GomqClient } from '@gomq/client'
import type { BrokerView, Fence } from '@gomq/client/internal'
import { GomqError } from '@gomq/protocol'
import type { Row } from '../../entry.js'
import type { Sent } from '../sent-rows.js'

/** The delay of a message that only waits for its cancellation. */
export const YEAR_MS: number = 365 * 86_400_000

/** What the broker has answered so far. A row that is in neither table waits for the next round. */
export interface Outcomes {
  readonly sent: Map<Row, Sent>
  /** Of a flow all rows or none. */
  readonly refused: Map<Row, GomqError>
  /** For sent jobs, the id at the broker. That of a duplicate is {@link Sent.duplicateOf}. */
  readonly earlierJobs: Map<string, string>
  /** For each job that waits for a permission, the topic. */
  readonly deniedJobs: Map<string | undefined, string>
}

/** The broker, as one round works with it. */
export interface Sender {
  readonly mq: GomqClient
  readonly fence: Fence
  /** From the time of fencing. */
  readonly view: BrokerView
  /** The window for the id of a row. */
  readonly dedupeMs: number
  readonly outcomes: Outcomes
}

/** The position of the newest record. @throws GomqError CONNECTION_LOST  it may be that of another log */
export async function endOf({ fence, view }: Sender): Promise<Sent['position']> {
  const now = await fence.look()
  if (!view.isCurrent())
    throw new GomqError('CONNECTION_LOST', 'the connection to the broker was lost; the rows are sent again')
  return now.end
}

/** For `catch`: gives undefined for a job that the broker does not have. */
export function unlessMissing(error: unknown): undefined {
  if ((error as GomqError).code !== 'NO_SUCH_JOB') throw error
}
