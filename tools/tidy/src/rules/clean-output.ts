import { findInCode, type Rule } from '../violation.js'

/** The file that cleans and writes, and the one that passes on the output of the user's own program. */
const WRITERS = /\/(output\/output|work\/program-run)\.ts$/

const BYPASSES = [
  /\b(?:stdout|stderr|stream)\.(?:write|end)\b/g,
  /\bconsole\.\w+/g,
  // A stream that is handed to anything but these users of `output.ts`, or the progress bar.
  /(?<!\b(?:say|explain|onWriteFailure|new (?:Output|Reporter|Progress))\(.*)\bprocess\.std(?:out|err)\b(?!\.(?:isTTY|columns|fd|on)\b)/g,
  /\bstd(?:out|err)\b(?=[^{}]*\} (?:= process|from)\b)/g,
]

/** gomqctl prints the texts of other users, so all its output goes through the place that escapes them. */
export const cleanOutput: Rule = (tree) =>
  [...tree.values()]
    .filter(({ path }) => path.startsWith('apps/gomqctl/src/') && !WRITERS.test(path))
    .flatMap((file) =>
      BYPASSES.flatMap((pattern) =>
        findInCode(file, pattern, (found) => `'${found}' may print escape sequences; write through output/output.ts`),
      ),
    )
