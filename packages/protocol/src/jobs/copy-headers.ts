/** The headers that the copy of a dead job has in a dead-letter queue. */
export const COPY_HEADERS = {
  /** The long topic of the dead job, with its queue and its traits. */
  topic: 'dead-job-topic',
  id: 'dead-job',
  /** Differs from `id` if the dead job was a copy itself. */
  firstId: 'dead-first-job',
  /** In all earlier queues together. */
  attempts: 'dead-attempts',
} as const
