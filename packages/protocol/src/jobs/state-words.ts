import { JOB_STATES, type JobState } from '../packets/job.js'

/** What people call the state of a job. */
export function stateWord(state: JobState): string {
  return state === 'inWork' ? 'running' : state
}

/** All that GoMQ prints for a state, in lower case. */
const STATES: ReadonlyMap<string, JobState> = new Map([
  ...JOB_STATES.flatMap((state) => [state.toLowerCase(), stateWord(state)].map((word) => [word, state] as const)),
  ['in work', 'inWork'],
  ['in progress', 'inWork'],
  ['waits for other jobs', 'blocked'],
])

/** The state for any word that GoMQ prints for it; undefined if there is none. */
export function stateNamed(word: unknown): JobState | undefined {
  return typeof word === 'string' ? STATES.get(word.trim().toLowerCase()) : undefined
}
