import { readFileSync } from 'node:fs'
import type { UserSettings } from '@gomq/api'
import { GomqError } from '@gomq/client'
import { decodeFileText } from '@gomq/protocol'
import { usageError } from '../../output/exit.js'
import { printable } from '../../output/format.js'
import type { AdminRun } from '../../program/command.js'

/** Adds the users in a Mosquitto password file, with their passwords. All of them get the same permissions. */
export async function importUsers(
  { call, reporter }: AdminRun<'addUser'>,
  file: string,
  grants: Omit<UserSettings, 'name'>,
): Promise<void> {
  let added = 0
  for (const { name, mosquittoHash } of entriesOf(file)) {
    try {
      await call({ name, mosquittoHash, ...grants })
      added++
    } catch (cause) {
      const { code, message } = GomqError.from(cause)
      if (code !== 'USER_EXISTS')
        throw new GomqError(code, `${message} (the user ${JSON.stringify(name)}; ${added} were added before)`, {
          cause,
        })
      reporter.warn(`the user ${printable(name)} already exists, and is not changed`)
    }
  }
  reporter.report(added === 1 ? '1 user is added' : `${added} users are added`)
}

/**
 * Parses the lines of the file, and checks all of them before the first user is added.
 * @throws GomqError INVALID_ARGUMENT
 */
function entriesOf(file: string): readonly { readonly name: string; readonly mosquittoHash: string }[] {
  const refuse = (reason: string): never => {
    throw usageError(`${file} ${reason}`)
  }
  let text = ''
  try {
    text = decodeFileText(readFileSync(file))
  } catch (cause) {
    refuse(`cannot be read: ${(cause as Error).message}`)
  }
  return text.split(/\r?\n/).flatMap((line, i) => {
    if (line.trim() === '' || line.startsWith('#')) return []
    const [, name, mosquittoHash] = /^([^:]+):(\$.*?)\s*$/.exec(line) ?? []
    if (name === undefined || mosquittoHash === undefined)
      return refuse(`has no user and hash in line ${i + 1}; 'mosquitto_passwd -U FILE' makes hashes of plain passwords`)
    return [{ name, mosquittoHash }]
  })
}
