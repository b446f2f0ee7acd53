import { randomUUID } from 'node:crypto'
import { COPY_HEADERS, GomqError, jobIdIn, nameInArn, queueOf } from '@gomq/protocol'
import type { Action } from '../action.js'
import { MOVE_TASKS_MAX, MOVES_PER_SEC_MAX } from '../limits.js'
import { headersAfterMove, metadataOf } from '../messages/job-headers.js'
import type { MoveRoute, MoveTask, QueuePort } from '../queue-port.js'
import { invalid, SqsError, sqsErrorOf } from '../sqs-error.js'
import { isFifo } from './addresses.js'
import { queueNamed, queueWith, resolveName } from './queue.js'
import { labelsOf, storeCancellation, storeTask, tasksOf } from './stored-move-task.js'

/** Milliseconds between two checks of a task that is ahead of its rate. */
const PAUSE_MS = 200

/** The actions that move messages out of a dead-letter queue. */
export const MOVE_ACTIONS: Readonly<Record<string, Action>> = {
  async StartMessageMoveTask({ input, port }) {
    const [SourceArn, DestinationArn] = [input.required('SourceArn'), input.text('DestinationArn') || undefined]
    const source = queueIn(port, 'SourceArn', SourceArn)
    const tasks = tasksOf(port, source)
    const users = await port.list((...other) => queueWith(...other).redrive?.target === source, '', 1)
    if (users.length === 0) throw invalid('Source queue must be configured as a Dead Letter Queue.')
    const destination = DestinationArn && queueIn(port, 'DestinationArn', DestinationArn)
    if (destination && (destination === source || isFifo(destination) !== isFifo(source)))
      throw invalid('The destination must be another queue of the same type as the source.')
    const { queued, retrying } = await port.call('countJobs', { queue: source })
    if (tasks[0]?.Status === 'RUNNING')
      throw invalid(
        'There is already a task running. Only one active task is allowed for a source queue arn at a given time.',
      )
    const task: MoveTask = {
      TaskHandle: btoa(JSON.stringify({ taskId: randomUUID(), sourceArn: SourceArn })),
      SourceArn,
      DestinationArn,
      MaxNumberOfMessagesPerSecond: input.integer('MaxNumberOfMessagesPerSecond', 1, MOVES_PER_SEC_MAX),
      StartedTimestamp: Math.floor(port.nowMs()),
      ApproximateNumberOfMessagesToMove: queued + retrying,
      ApproximateNumberOfMessagesMoved: 0,
      Status: 'RUNNING',
    }
    if (tasks.unshift(task) > MOVE_TASKS_MAX) tasks.pop()
    const storing = storeTask(port, source, task)
    void storing
      .then(() => run(port, task, source, routeOf(port, source, destination)))
      .catch(failureOf)
      .then(async (end) => {
        // If the end cannot be stored, the next leader lists the task as interrupted.
        if (tasks[0] === task) await storeTask(port, source, { ...task, ...end }).catch(() => {})
        Object.assign(task, end)
      })
    await storing
    return { TaskHandle: task.TaskHandle }
  },

  async CancelMessageMoveTask({ input, port }) {
    const handle = input.required('TaskHandle')
    const arn = /"sourceArn": *"([^"]*)"/.exec(Buffer.from(handle, 'base64').toString())?.[1]
    if (arn === undefined) throw invalid('Value for parameter TaskHandle is invalid.')
    const source = queueIn(port, 'SourceArn', arn)
    const task = tasksOf(port, source).find(({ TaskHandle }) => TaskHandle === handle)
    if (task === undefined) throw new SqsError('ResourceNotFoundException', 'Task does not exist.', 404)
    if (task.Status === 'RUNNING') task.Status = 'CANCELLING'
    if (task.Status === 'CANCELLING') await storeCancellation(port, source, task)
    return { ApproximateNumberOfMessagesMoved: task.ApproximateNumberOfMessagesMoved }
  },

  async ListMessageMoveTasks({ input, port }) {
    const tasks = tasksOf(port, queueIn(port, 'SourceArn', input.required('SourceArn')))
    const newest = tasks.slice(0, input.integer('MaxResults', 1, MOVE_TASKS_MAX) ?? 1)
    return { Results: newest.map((task) => (task.Status === 'RUNNING' ? task : { ...task, TaskHandle: undefined })) }
  },
}

/** Moves no more messages than there were at the start, so that those which fail again do not go round for ever. */
async function run(port: QueuePort, task: MoveTask, source: string, route: MoveRoute): Promise<Partial<MoveTask>> {
  const { ApproximateNumberOfMessagesToMove: total, MaxNumberOfMessagesPerSecond: rate, StartedTimestamp } = task
  const tasks = port.moveTasksOf(source)
  // After a cancellation, the label may belong to a newer task.
  const labelsAfter = (count: number) =>
    tasks[0] === task
      ? labelsOf({ ...task, ApproximateNumberOfMessagesMoved: task.ApproximateNumberOfMessagesMoved + count })
      : {}
  while (task.Status === 'RUNNING' && task.ApproximateNumberOfMessagesMoved < total) {
    const allowed = rate ? Math.min(total, Math.floor((rate * (port.nowMs() - StartedTimestamp)) / 1000)) : total
    const countMax = Math.min(allowed - task.ApproximateNumberOfMessagesMoved, MOVES_PER_SEC_MAX)
    if (countMax < 1) await port.sleep(PAUSE_MS)
    else {
      const count = await port.move(source, countMax, route, labelsAfter)
      if (count === 0) break
      task.ApproximateNumberOfMessagesMoved += count
    }
  }
  return { Status: task.Status === 'RUNNING' ? 'COMPLETED' : 'CANCELLED' }
}

function failureOf(cause: unknown): Partial<MoveTask> {
  const { type, queryCode, message } = sqsErrorOf(GomqError.from(cause))
  return { Status: 'FAILED', FailureReason: type === 'QueueDoesNotExist' ? queryCode : message }
}

function routeOf(port: QueuePort, source: string, destination: string | undefined): MoveRoute {
  return (headers) => {
    const { DeadLetterQueueSourceArn = '', MessageId = '' } = metadataOf({ headers })
    const queue = destination ?? queueOf(String(headers[COPY_HEADERS.topic])) ?? nameInArn(DeadLetterQueueSourceArn)
    // Any producer can write headers. They must not lead to a queue that has nothing to do with this one.
    if (queue === undefined || (queue !== destination && queueNamed(port, queue).redrive?.target !== source))
      throw invalid('CouldNotDetermineMessageSource')
    const originalId = String(headers[COPY_HEADERS.id] ?? jobIdIn(MessageId) ?? '')
    return { queue, originalId, headers: headersAfterMove(headers) }
  }
}

function queueIn(port: QueuePort, parameter: string, arn: string): string {
  const sqsName = nameInArn(arn)
  const name = sqsName && resolveName(port, sqsName)
  if (name !== undefined && port.settingsOf(name) !== undefined) return name
  throw new SqsError(
    'ResourceNotFoundException',
    `The resource that you specified for the ${parameter} parameter doesn't exist.`,
    404,
  )
}
