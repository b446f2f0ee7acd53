/** The messages of the log that can be about a group or a queue. Programs compare them, so both get the same. */
export const GROUP_LINES = {
  changed: 'a consumer group was made or changed',
  lost: 'a consumer of a group was lost; others get its messages',
  died: 'a group has given up messages, which are dead letters now',
  erased: 'messages were erased',
} as const

/** What a terminal shows in their place about a queue. */
export const QUEUE_LINES: ReadonlyMap<string, string> = new Map<string, string>([
  [GROUP_LINES.changed, 'a queue was made or changed'],
  [GROUP_LINES.lost, 'a worker of a queue was lost; others get its jobs'],
  [GROUP_LINES.died, 'a queue has given up jobs, which are dead now'],
  [GROUP_LINES.erased, 'jobs were erased'],
])
