/**
 * The buttons for the pause of a group, a queue or a tenant. A handler's pause ends by itself, so an operator may want
 * to end it now, or to make it last.
 */
export function pauseChoices(isPaused: boolean, isPausedByHandler: boolean): ('Pause' | 'Resume')[] {
  if (isPaused) return ['Resume']
  return isPausedByHandler ? ['Pause', 'Resume'] : ['Pause']
}
