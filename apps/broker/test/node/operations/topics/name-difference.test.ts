import { expect, test } from 'vitest'
import { nameDifference } from '../../../../src/node/operations/topics/name-difference.js'

test.each([
  ['eu/cam1/Reading', 'case'],
  ['/eu/cam1/reading', 'slash'],
  ['eu/cam1/reading/', 'slash'],
  ['eu/cam1/raeding', 'typo'],
  ['eu/cm1/reading', 'typo'],
  ['eu/reading', 'level'],
  ['shop/eu/cam1/reading', 'level'],
  ['eu/cam1/reading', undefined],
  ['eu/cam2/reading', undefined],
  ['es/cam1/reading', undefined],
  ['eu/cam1/battery', undefined],
  ['eu/raeding', undefined],
  ['reading', undefined],
])('%s differs from eu/cam1/reading by: %s', (name, difference) => {
  expect([nameDifference(name, 'eu/cam1/reading'), nameDifference('eu/cam1/reading', name)]).toEqual([
    difference,
    difference,
  ])
})

test('an accent that is encoded as a separate character is a typo', () => {
  expect(nameDifference('küche/öl', 'küche/öl'.normalize('NFD'))).toBe('typo')
})
