import type { TakenItem } from '@gomq/api'
import { CONTENT_TYPE_HEADER, jobTopicOf } from '@gomq/protocol'

const KIND_ATTRIBUTE = 'gomq-kind'

/** The message attributes that carry the type of a job. */
export const TYPE_ATTRIBUTES: readonly string[] = [KIND_ATTRIBUTE, CONTENT_TYPE_HEADER]

/** The values of {@link TYPE_ATTRIBUTES} for a job. */
export function typeOf({ kind, encoding, headers }: TakenItem): Record<string, string | undefined> {
  return {
    [KIND_ATTRIBUTE]: kind,
    [CONTENT_TYPE_HEADER]: encoding === 'json' ? 'application/json' : headers?.[CONTENT_TYPE_HEADER],
  }
}

/** The kind that a message names. A value that no kind can have stays a mere attribute, because SQS accepts it. */
export function kindIn(attributes: readonly { readonly name: string; readonly value: string }[]): string | undefined {
  const kind = attributes.find(({ name }) => name === KIND_ATTRIBUTE)?.value
  try {
    jobTopicOf('', { kind })
    return kind
  } catch {
    return undefined
  }
}
