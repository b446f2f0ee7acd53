import { shown } from '@gomq/protocol'
import {
  type Field,
  type RequiredField,
  refuse,
  required,
  text,
  topicFilters,
  withoutForeignWildcards,
} from '../field.js'
import type { Fields } from '../operation.js'
import { list, optional, type Shapes, string } from '../shape.js'

/** What a user or a role may do, as topic filters. `%u` stands for the user's name and `%c` for the client id. */
export interface TopicPermissions {
  readonly publish: readonly string[]
  readonly subscribe: readonly string[]
  /** `#` makes an administrator. */
  readonly administer: readonly string[]
  /** Not published to, read or administered, whatever else allows it. */
  readonly deny?: readonly string[]
}

/** Some of {@link TopicPermissions}. */
export type SomePermissions = { readonly [Name in keyof TopicPermissions]?: readonly string[] | undefined }

/** Shapes of {@link TopicPermissions}. */
export const PERMISSIONS: Shapes<TopicPermissions> = {
  publish: list(string()),
  subscribe: list(string()),
  administer: list(string()),
  deny: optional(list(string(), 'Present if something is denied.')),
}

const FILTERS_MAX = 1000

/** A comma is a plain character in a topic, so a list that is written as one rule would cover none of its topics. */
function rules(description: string): Field<string[]> {
  const field = withoutForeignWildcards(topicFilters(FILTERS_MAX, description))
  return {
    ...field,
    parse: (value, name) => {
      // This comes first, because `a/#,b` is also an invalid filter.
      const joined = [value].flat().find((rule) => typeof rule === 'string' && rule.includes(','))
      if (joined === undefined) return field.parse(value, name)
      return refuse(
        `${name} has ${shown(joined)}, but a rule is one filter and has no comma; list each filter by itself, or in gomqctl repeat the option, as in --${name} a --${name} b; write + for a level that has a comma`,
      )
    },
  }
}

/** White space at an end of a level, or a character that looks like nothing or like a plain space. */
const UNSEEN = /(?<=^|\/)\s|\s(?=\/|$)|[^\S ]|[\p{Cc}\p{Default_Ignorable_Code_Point}]/u

/** In emoji and some scripts, these invisible characters are part of a word. */
const JOINERS = /(?<=\P{ASCII})[\p{Join_Control}\p{Variation_Selector}]/gu

/** `%C3` is a byte of an encoded URL. */
const WRONG_PLACEHOLDER = /%U|%C(?![\da-fA-F])/

/** A mistake in another rule shows at once, because a client is refused. A mistaken deny rule would go unnoticed. */
function denyRules(description: string): Field<string[]> {
  const field = rules(description)
  return {
    ...field,
    parse: (value, name) => {
      const parsed = field.parse(value, name)
      for (const rule of parsed) {
        const fault = faultOfDenyRule(rule)
        if (fault !== undefined) refuse(`${name} has ${shown(rule)}, which would not deny what it seems to: ${fault}`)
      }
      return parsed
    },
  }
}

function faultOfDenyRule(rule: string): string | undefined {
  if (WRONG_PLACEHOLDER.test(rule)) return "only %u, in lower case, stands for the user's name"
  const unseen = UNSEEN.exec(rule.replace(JOINERS, ''))?.[0]
  if (unseen === undefined) return undefined
  const code = unseen.codePointAt(0)!.toString(16).toUpperCase().padStart(4, '0')
  const what = unseen === ' ' ? 'a level begins or ends with a space' : `it has the invisible character U+${code}`
  return `${what}; remove that, or write + for a level that has it`
}

const permission = (description: string): Field<string[]> =>
  rules(`${description} \`%u\` stands for the user's name and \`%c\` for the client id.`)

/** Fields of {@link SomePermissions}. */
export const PERMISSION_FIELDS: Fields<SomePermissions> = {
  publish: permission('Topic filters that may be published to.'),
  subscribe: permission('Topic filters that may be read.'),
  administer: permission('Topic filters whose policies and topics may be changed; `#` makes an administrator.'),
  deny: denyRules(
    "Topic filters that may not be published to, read or administered, whatever else allows it. `%u` stands for the user's name.",
  ),
}

/** The name of a user, a role or a token. The engine does the other checks of a name. */
export function accountName(description: string): RequiredField<string> {
  return required(text(1024, description))
}

/** The permissions that a request gives. */
export function permissionsIn({ publish, subscribe, administer, deny }: SomePermissions): Partial<TopicPermissions> {
  return {
    ...(publish && { publish }),
    ...(subscribe && { subscribe }),
    ...(administer && { administer }),
    ...(deny && { deny }),
  }
}
