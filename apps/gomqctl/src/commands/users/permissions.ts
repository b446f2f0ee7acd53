import { type Consequence, NO_LONGER_DENIED, type SomePermissions, type TopicPermissions } from '@gomq/api'
import { type Command, Option } from 'commander'
import type { Columns } from '../../output/lists.js'
import { parseFilter } from '../../program/options.js'

/** The options of {@link withPermissionOptions}, and `--admin`. A `--no-` option gives false, which clears a list. */
export type PermissionOptions = { readonly [Name in keyof TopicPermissions]?: readonly string[] | false } & {
  readonly admin?: boolean
}

/** The last columns in a list of users or roles. */
export const PERMISSION_COLUMNS: Columns<TopicPermissions> = [
  ['PUBLISH', ({ publish }) => publish],
  ['SUBSCRIBE', ({ subscribe }) => subscribe],
  ['ADMINISTER', ({ administer }) => administer],
  ['DENY', ({ deny }) => deny, ({ deny }) => deny !== undefined],
]

/** Adds the options for the topics that a user or a role may use. */
export function withPermissionOptions(command: Command): Command {
  const filters = (flag: string, what: string) =>
    listOption(`--${flag} <filter>`, `${what}, may be repeated`, parseFilter)
  return command
    .addOption(
      filters('publish', 'topics that it may publish to; %u is the user, %c the client id, which each client chooses'),
    )
    .addOption(filters('subscribe', 'topics that it may read'))
    .addOption(filters('administer', 'topics that it may remove and set policies for'))
    .addOption(filters('deny', 'topics that it may not publish to, read or administer, whatever else allows it'))
}

/** An option that may be repeated, also after its `--no-` option. */
export function listOption(flags: string, description: string, parse: (text: string) => string = String): Option {
  return new Option(flags, description).argParser((text: string, others: string[] | false = []) => [
    ...(others || []),
    parse(text),
  ])
}

/** The permissions that the options give. */
export function permissionsOf(options: PermissionOptions): SomePermissions {
  const all = options.admin ? ['#'] : undefined
  const { publish = all, subscribe = all, administer = all, deny } = options
  return { publish: listOf(publish), subscribe: listOf(subscribe), administer: listOf(administer), deny: listOf(deny) }
}

/** The value of a {@link listOption}. */
export function listOf(given: readonly string[] | false | undefined): readonly string[] | undefined {
  return given === false ? [] : given
}

/** Whether a user gains access because a rule goes. The command line does not show that. */
export function liftsDenial({ reason }: Consequence): boolean {
  return reason?.startsWith(NO_LONGER_DENIED) === true
}
