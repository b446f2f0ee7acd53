import type { MoveTask, QueuePort } from '../queue-port.js'
import { queueNamed } from './queue.js'
import { ATTRIBUTE_LABEL } from './queue-attributes.js'

/** Holds the newest task of a queue as JSON, as it was after its last step. */
const LABEL = `${ATTRIBUTE_LABEL}MoveTask`
/** Holds the handle of the last cancelled task. In {@link LABEL} it could undo the count of a pending step. */
const CANCELLED_LABEL = `${LABEL}Cancelled`

const INTERRUPTED = {
  Status: 'FAILED',
  FailureReason: 'The broker has restarted, or another one leads. Start another task for the remaining messages.',
} as const

/** Lets the next leader list the task. @throws SqsError  the queue is deleted */
export async function storeTask(port: QueuePort, source: string, task: MoveTask): Promise<void> {
  await port.change(queueNamed(port, source).name, { labels: labelsOf(task) })
}

/** Lets the next leader list the task as cancelled. @throws SqsError  the queue is deleted */
export async function storeCancellation(port: QueuePort, source: string, { TaskHandle }: MoveTask): Promise<void> {
  await port.change(queueNamed(port, source).name, { labels: { [CANCELLED_LABEL]: TaskHandle } })
}

/** The labels that store a task. */
export function labelsOf(task: MoveTask): Record<string, string> {
  return { [LABEL]: JSON.stringify(task) }
}

/** Like {@link QueuePort.moveTasksOf}, with the last task of an earlier leader. */
export function tasksOf(port: QueuePort, source: string): MoveTask[] {
  const tasks = port.moveTasksOf(source)
  const { labels } = queueNamed(port, source)
  const stored = parseTask(labels[LABEL] ?? '')
  if (stored === undefined || tasks.some(({ TaskHandle }) => TaskHandle === stored.TaskHandle)) return tasks
  const end = labels[CANCELLED_LABEL] === stored.TaskHandle ? ({ Status: 'CANCELLED' } as const) : INTERRUPTED
  tasks.unshift({ ...stored, ...(['RUNNING', 'CANCELLING'].includes(stored.Status) && end) })
  return tasks
}

/** Labels can also be set over HTTP, so an invalid one is ignored. */
function parseTask(text: string): MoveTask | undefined {
  try {
    const task = JSON.parse(text)
    return typeof task.TaskHandle === 'string' ? task : undefined
  } catch {
    return undefined
  }
}
