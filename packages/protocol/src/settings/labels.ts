import { refuse } from '../refuse.js'
import { shown } from '../text/shown-value.js'

/** Texts by name that are stored with a group's settings. A few are rules of queues: see `sqs-labels.ts`. */
export type Labels = Readonly<Record<string, string>>

/** Labels to set. Null removes a label, and those that are not named stay. */
export type LabelChanges = Readonly<Record<string, string | null>>

/** Most labels of a group. SQS needs 50 for tags, and some for attributes. */
export const LABELS_MAX = 100

/** Most characters in all names and texts of a group's labels, which each change of its settings stores again. */
export const LABELS_LENGTH_MAX = 32_768

/**
 * The labels after a change; undefined: none is left.
 * @throws GomqError INVALID_ARGUMENT  the change is not text by name, or the labels would be over a limit
 */
export function changedLabels(known: Labels | undefined, changes: LabelChanges): Labels | undefined {
  if (typeof changes !== 'object' || Array.isArray(changes) || ArrayBuffer.isView(changes))
    refuse(`labels is ${shown(changes)}; it must be an object such as { team: 'billing' }`)
  const entries = Object.entries({ ...known, ...changes }).filter(([, text]) => text !== null)
  let length = 0
  for (const [name, text] of entries) {
    if (typeof text !== 'string' || /\p{Surrogate}/u.test(`${name} ${text}`))
      refuse(`the label ${shown(name)} is ${shown(text)}; it must be valid text, or null to remove it`)
    length += name.length + text.length
  }
  if (entries.length > LABELS_MAX || length > LABELS_LENGTH_MAX)
    refuse(
      `there would be ${entries.length} labels with ${length} characters, and the limits are ${LABELS_MAX} and ${LABELS_LENGTH_MAX}; remove some`,
    )
  return entries.length === 0 ? undefined : (Object.fromEntries(entries) as Labels)
}

/** Encodes labels for the wire and the disk: each name is followed by its text. */
export function labelsField(labels: LabelChanges): (string | null)[] {
  return Object.entries(labels).flat()
}

/** Decodes the output of {@link labelsField} without checking it. */
export function fromLabelsField(values: readonly unknown[]): LabelChanges {
  return Object.fromEntries(values.flatMap((name, at) => (at % 2 === 0 ? [[name, values[at + 1]]] : [])))
}
