import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { commandNamed } from '../../src/program/command-tree.js'
import { buildProgram } from '../../src/program/program.js'

const ROOT = join(import.meta.dirname, '../../../..')

/** A command in quotes, or after a word that introduces advice. Its options may follow arguments. */
const ADVISED = /(?:['`]|: |with |run )gomqctl (?!has |only )([a-z][a-z-]+)(?: (?!and )([a-z][a-z-]+))?([^'`";,\n]*)/g

test('each command and option that a text of any package advises exists', () => {
  const program = buildProgram()
  const advised = ['apps', 'packages']
    .flatMap((parent) => readdirSync(join(ROOT, parent)).map((name) => join(ROOT, parent, name, 'src')))
    .filter(existsSync)
    .flatMap((source) => readdirSync(source, { recursive: true, encoding: 'utf8' }).map((file) => join(source, file)))
    .filter((file) => /\.tsx?$/.test(file))
    .flatMap((file) => [
      ...readFileSync(file, 'utf8')
        .replace(/^ *(\/?\*|\/\/).*/gm, '')
        .matchAll(ADVISED),
    ])
  const wrong = advised.filter(([, noun, verb, rest]) => {
    if (noun === 'help' || /^ \$.verb/.test(rest!)) return false
    const parent = commandNamed(program, noun!)
    const command = verb !== undefined && parent?.commands.length ? commandNamed(parent, verb) : parent
    const flags = [...program.options, ...(command?.options ?? [])].map(({ long }) => long)
    return command === undefined || rest!.match(/--[a-z0-9-]+/g)?.some((flag) => !flags.includes(flag))
  })
  expect(advised.length).toBeGreaterThan(60)
  expect(wrong.map(([text]) => text)).toEqual([])
})
