import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryDirectory } from '../temporary-directory.js'

/** A handler with this body, which has `job`: as a function, or as a file for a thread. */
export async function handlerOf(how: string, body: string) {
  const path = join(temporaryDirectory(), 'handler.mjs')
  writeFileSync(path, `export default async (job) => { ${body} }`)
  return how === 'thread' ? path : (await import(path)).default
}
