import { buffer } from 'node:stream/consumers'
import { decodePasswordFile } from '@gomq/protocol'
import { Exit, ExitCode, usageError } from '../output/exit.js'
import { say } from '../output/output.js'

const ENTER: ReadonlySet<string> = new Set(['\r', '\n', '\u0004'])
const INTERRUPT = '\u0003'
const ERASE: ReadonlySet<string> = new Set(['\b', '\u007f'])

/**
 * Prompts twice for a new password, without echo. If standard input is not a terminal, reads the password from it
 * instead.
 * @throws GomqError INVALID_ARGUMENT  there is no password, or the two entries differ
 */
export async function askPassword(user: string): Promise<string> {
  if (!process.stdin.isTTY) return passwordIn(await buffer(process.stdin))
  const password = await readHidden(`New password of ${user}: `)
  if (password === (await readHidden('Again: '))) return password
  throw usageError('the two passwords differ; nothing is changed')
}

function passwordIn(input: Uint8Array): string {
  try {
    return decodePasswordFile(input)
  } catch (cause) {
    const { message } = cause as Error
    throw usageError(`standard input ${message}; other ways are --new-password-file and --generate`, cause)
  }
}

/** Reads a line from the terminal without echo. Handles Enter, Backspace, Ctrl-C and Ctrl-D. */
function readHidden(prompt: string): Promise<string> {
  const { stdin } = process
  say(process.stderr, prompt)
  stdin.setRawMode(true)
  stdin.setEncoding('utf8')
  return new Promise((resolve, reject) => {
    let typed = ''
    const end = (settle: () => void) => {
      stdin.off('data', take)
      stdin.setRawMode(false)
      stdin.pause()
      say(process.stderr, '\n')
      settle()
    }
    const take = (chunk: string) => {
      for (const character of chunk) {
        if (character === INTERRUPT) return end(() => reject(new Exit(ExitCode.INTERRUPTED)))
        if (ENTER.has(character)) return end(() => resolve(typed))
        typed = ERASE.has(character) ? typed.slice(0, -1) : typed + character
      }
    }
    stdin.on('data', take)
    stdin.resume()
  })
}
