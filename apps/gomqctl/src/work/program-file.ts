import { accessSync, constants, statSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { ExitCode } from '../output/exit.js'
import { shellWord } from '../output/format.js'

/** Why a program cannot be started for any message. */
export interface Unusable {
  readonly text: string
  readonly exitCode: number
}

/** Looks for the file of a program, so that a mistake shows before the first message. Windows has other rules. */
export function checkProgram(file: string): Unusable | undefined {
  const path = process.env['PATH']
  if (process.platform === 'win32' || path === undefined) return undefined
  const places = file.includes('/') ? [file] : path.split(delimiter).map((folder) => join(folder, file))
  const problems = places.map(problemOf)
  if (problems.includes(undefined)) return undefined
  return unusableBy(file, problems.includes('EACCES') ? 'EACCES' : 'ENOENT')
}

/** What an error of the system means for a program; undefined if another try may succeed. */
export function unusableBy(file: string, code: string | undefined): Unusable | undefined {
  const name = shellWord(file)
  if (code === 'EACCES')
    return { text: `${name} is not executable; allow it with chmod +x`, exitCode: ExitCode.NOT_EXECUTABLE }
  if (code !== 'ENOENT') return undefined
  const advice =
    problemOf(file) === 'ENOENT'
      ? 'give the program and each argument as a word of its own after --, and topics with --topic'
      : file.includes('/')
        ? 'the file exists, so check the interpreter in its first line, and that the line has no Windows line end'
        : `for the file in this folder, write ./${name}`
  return { text: `the program ${name} is not found; ${advice}`, exitCode: ExitCode.NOT_FOUND }
}

function problemOf(path: string): 'ENOENT' | 'EACCES' | undefined {
  try {
    if (!statSync(path).isFile()) return 'ENOENT'
  } catch {
    return 'ENOENT'
  }
  try {
    accessSync(path, constants.X_OK)
    return undefined
  } catch {
    return 'EACCES'
  }
}
