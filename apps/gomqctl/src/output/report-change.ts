import { Notes } from './notes.js'
import { print } from './output.js'

/** Tells the user what a command has changed. With `--json`, also prints the broker's answer for scripts. */
export async function reportChange(
  text: string,
  answer: unknown,
  { json, quiet }: { readonly json: boolean; readonly quiet: boolean },
): Promise<void> {
  new Notes(process.stderr, quiet).report(text)
  if (json) await print(`${JSON.stringify(answer)}\n`)
}
