/** Longest name that a path shows, in characters. The rest is cut. */
const NAME_LENGTH_MAX = 60

/** Maximum number of steps in a path. A longer path shows only its first and last 10 steps. */
const STEPS_MAX = 20

/**
 * Describes a place in a value as a program would write it: `value.items[3]["first name"]`. The result is safe to
 * print, and its length is limited.
 */
export function pathText(root: string, path: readonly (string | number)[]): string {
  if (path.length <= STEPS_MAX) return root + path.map(step).join('')
  return `${root}${path
    .slice(0, STEPS_MAX / 2)
    .map(step)
    .join('')}…${path
    .slice(-STEPS_MAX / 2)
    .map(step)
    .join('')}`
}

function step(name: string | number): string {
  if (typeof name === 'number') return `[${name}]`
  if (name.length > NAME_LENGTH_MAX) return `[${JSON.stringify(`${name.slice(0, NAME_LENGTH_MAX)}…`)}]`
  return /^[A-Za-z_$][\w$]*$/.test(name) ? `.${name}` : `[${JSON.stringify(name)}]`
}
