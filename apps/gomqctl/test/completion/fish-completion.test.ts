import { expect, test } from 'vitest'
import { completionTable } from '../../src/completion/completion-table.js'
import { fishCompletion } from '../../src/completion/fish-completion.js'
import { buildProgram } from '../../src/program/program.js'

const lines = fishCompletion(completionTable(buildProgram())).split('\n')
const ofSub = String.raw`complete -c gomqctl -n '__gomqctl_is \'sub\' \'subscribe\''`

test('the script for fish has commands and options with their context, values and descriptions', () => {
  expect(lines).toContain(
    "complete -c gomqctl -n '__gomqctl_is \\'\\'' -a pub -d 'publish a message; without words, each line of standard input is one'",
  )
  expect(lines).toContain(`${ofSub} -l exit-at-end -d 'stop when all messages that are stored now are printed'`)
  expect(lines.find((line) => line.startsWith(`${ofSub} -s F -l format`))).toContain(
    " -x -a 'text raw json screen' -d ",
  )
  expect(lines.find((line) => line.startsWith(`${ofSub} -s r -l retain`))).toContain(String.raw`topic\'s last value`)
  expect(lines.find((line) => line.startsWith(`${ofSub} -l password-file`))).toContain(' -r -F -d ')
})

test('every quote is closed', () => {
  for (const line of lines) expect((line.replace(/\\./g, '').match(/'/g) ?? []).length % 2, line).toBe(0)
})
