/** What may become of a run of a schedule. The order gives their numbers on disk. */
export const RUN_OUTCOMES = ['open', 'done', 'dead', 'cancelled', 'published', 'skipped'] as const

/** `open`, `done`, `dead` or `cancelled` for a job of a queue, `published` for a message of a topic, or `skipped`. */
export type RunOutcome = (typeof RUN_OUTCOMES)[number]
