import { existsSync } from 'node:fs'
import { isAbsolute } from 'node:path'
import { fileURLToPath } from 'node:url'
import { GomqError } from '@gomq/protocol'
import type { GroupMessage } from '../groups/group-message.js'

/**
 * A file with a worker's handler: `new URL('./invoice.js', import.meta.url)`, or an absolute path as `require.resolve`
 * returns it.
 */
export type HandlerFile = URL | string

/** What a worker takes as its handler, for error messages. */
export const HANDLER_EXPECTED = 'a function, or the URL or absolute path of a file that exports one'

/** Resolves with the value for the handler, or with undefined if the handler must not get the message. */
export type MessageCheck = (message: GroupMessage) => Promise<{ readonly value: unknown } | undefined>

/** The handler's file of a typed topic. */
export class CheckedFile {
  readonly file: HandlerFile
  readonly check: MessageCheck

  constructor(file: HandlerFile, check: MessageCheck) {
    this.file = file
    this.check = check
  }
}

/** Whether the value is a file URL or an absolute path. */
export function isHandlerFile(value: unknown): value is HandlerFile {
  if (typeof value === 'string') return value.startsWith('file:') || isAbsolute(value)
  // A URL, also one of another library.
  return Object(value).protocol === 'file:' && typeof (value as URL).href === 'string'
}

/**
 * The path of a handler's file. If there is no `invoice.js`, it uses `invoice.ts`, and vice versa. So a program can use
 * the same name before and after it is compiled.
 *
 * @throws GomqError INVALID_ARGUMENT  neither file exists
 */
export function handlerPath(file: HandlerFile): string {
  const path = typeof file === 'string' && isAbsolute(file) ? file : fileURLToPath(String(file))
  const other = path.replace(/\.([cm]?)([jt])s$/, (_, kind: string, language: string) =>
    language === 'j' ? `.${kind}ts` : `.${kind}js`,
  )
  const found = [path, other].find((each) => existsSync(each))
  if (found === undefined) throw new GomqError('INVALID_ARGUMENT', `the handler's file ${path} does not exist`)
  return found
}
