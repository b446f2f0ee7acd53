import { expect, test } from 'vitest'
import { Reporter } from '../../src/output/reporter.js'

function said(isTTY: boolean | undefined, isQuiet: boolean): string[] {
  const written: string[] = []
  const stream = { write: (text: string) => written.push(text), ...(isTTY !== undefined && { isTTY }) }
  const reporter = new Reporter(stream, isQuiet)
  reporter.warn('warning')
  reporter.report('report')
  reporter.hint('hint')
  return written
}

test('a terminal gets all notes', () => {
  expect(said(true, false)).toEqual(['gomqctl: warning\n', 'report\n', 'gomqctl: hint\n'])
})

test('a log gets no hints', () => {
  expect(said(undefined, false)).toEqual(['gomqctl: warning\n', 'report\n'])
})

test('with --quiet only warnings and errors are shown, even on a terminal', () => {
  expect(said(true, true)).toEqual(['gomqctl: warning\n'])
})
