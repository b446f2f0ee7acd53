import { expect, test } from 'vitest'
import { unmarkVariables } from '../../src/text/marked-variable.js'

test.each(['\ufeffGOMQ_A', '\ufeff# the broker\r\n\nGOMQ_A', '\ufeffexport GOMQ_A'])('%j gets its name', (key) => {
  const [unset, set] = [{ [key]: 'file' }, { [key]: 'file', GOMQ_A: 'shell' }]
  for (const environment of [unset, set]) unmarkVariables(environment)
  expect([unset, set]).toEqual([{ GOMQ_A: 'file' }, { GOMQ_A: 'shell' }])
})
