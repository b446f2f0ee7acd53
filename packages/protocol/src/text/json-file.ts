import { type JSONVisitor, printParseErrorCode, visit } from 'jsonc-parser'
import { GomqError } from '../errors.js'

const NO_NUMBER = 'this is not a number; text needs " around it'
const NO_ESCAPE = 'a "\\" in this text has no meaning; write "\\\\" for a backslash, and "/" in the name of a file'
const NO_COMMENTS = 'JSON has no comments; remove this one'

/** What each error of jsonc-parser means to the person who wrote the text. */
const REASONS: Readonly<Record<ReturnType<typeof printParseErrorCode>, string>> = {
  InvalidSymbol: 'this is not a value; text needs straight double quotes (") around it',
  InvalidNumberFormat: NO_NUMBER,
  UnexpectedEndOfNumber: NO_NUMBER,
  PropertyNameExpected: 'a name in " is expected here; put no comma before a closing bracket',
  ValueExpected: 'a value is expected here; put no comma before a closing bracket',
  ColonExpected: 'a ":" is missing before this',
  CommaExpected: 'a comma or a closing bracket is missing before this',
  CloseBraceExpected: 'it ends before the last "}"',
  CloseBracketExpected: 'it ends before the last "]"',
  EndOfFileExpected: 'nothing may follow the end',
  InvalidCommentToken: NO_COMMENTS,
  UnexpectedEndOfComment: NO_COMMENTS,
  UnexpectedEndOfString: 'this text has no " at its end',
  InvalidUnicode: NO_ESCAPE,
  InvalidEscapeCharacter: NO_ESCAPE,
  InvalidCharacter: 'this text holds a control character; write a tab as "\\t"',
  '<unknown ParseErrorCode>': 'this does not belong here',
}

/**
 * Parses a JSON file that a person wrote.
 *
 * @throws GomqError INVALID_ARGUMENT  {@link parseJsonText} fails, or an object has two fields of the same name;
 *   JSON.parse would silently drop the first one
 */
export function parseJsonFile(text: string): unknown {
  const value = parseJsonText(text)
  /** The names in each object that is still open. */
  const open: Set<string>[] = []
  walk(text, {
    onObjectBegin: () => void open.push(new Set()),
    onObjectEnd: () => void open.pop(),
    onObjectProperty(name, _offset, _length, line, column) {
      if (open.at(-1)!.has(name)) refuse(`has a field twice, in ${placeOf(line, column)}; merge the two`)
      open.at(-1)!.add(name)
    },
  })
  return value
}

/**
 * Parses JSON that a person wrote. If an object has two fields of the same name, the last one counts.
 *
 * @throws GomqError INVALID_ARGUMENT  it is not valid JSON. The message is the rest of a sentence that begins with the
 *   file's name. It says where the error is and what to do, and quotes nothing from the file, which may contain a
 *   password
 */
export function parseJsonText(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    // The error of JSON.parse quotes the text, so it is not even kept as the cause.
    walk(text, {
      onError(code, _offset, _length, line, column) {
        const reason = text.trim() === '' ? 'it is empty' : REASONS[printParseErrorCode(code)]
        refuse(`is not valid JSON in ${placeOf(line, column)}: ${reason}`)
      },
    })
    return refuse('is not valid JSON')
  }
}

function walk(text: string, visitor: JSONVisitor): void {
  try {
    visit(text, visitor, { disallowComments: true })
  } catch (error) {
    // The library calls itself for each level.
    if (error instanceof RangeError) refuse('is nested too deeply')
    throw error
  }
}

/** The library counts from 0. */
function placeOf(line: number, column: number): string {
  return `line ${line + 1}, column ${column + 1}`
}

function refuse(reason: string): never {
  throw new GomqError('INVALID_ARGUMENT', reason)
}
