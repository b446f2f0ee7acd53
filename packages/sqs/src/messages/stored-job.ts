import type { AnswerOf } from '@gomq/api'
import { GomqError } from '@gomq/protocol'
import type { QueuePort } from '../queue-port.js'

/** A job with its payload cut; undefined if the broker refuses. That must not fail an action that has taken effect. */
export async function storedJob(port: QueuePort, id: string | undefined): Promise<AnswerOf<'getJob'> | undefined> {
  try {
    return await port.call('getJob', { id, valueLength: 1 })
  } catch (error) {
    if (error instanceof GomqError) return undefined
    throw error
  }
}
