import { shellWord } from '@gomq/protocol'

const NAMED_MAX = 5

/** Says that users who were deleted from `--users-file` still exist, and how to remove them. */
export function leftUsersText(names: readonly string[]): string {
  const commands = names
    .slice(0, NAMED_MAX)
    .map((name) => `gomqctl users remove ${name.startsWith('-') ? '-- ' : ''}${shellWord(name)}`)
  const who = names.length === 1 ? 'a user who was' : `${names.length} users who were`
  return `${who} deleted from --users-file can still log in; ${names.length > NAMED_MAX ? 'begin with' : 'run'}: ${commands.join('; ')}`
}
