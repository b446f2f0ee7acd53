import { expect, test } from 'vitest'
import { pauseChoices } from '../../src/groups/pause-choices.js'

test("an operator can end a handler's pause, or make it last", () => {
  expect(pauseChoices(false, true)).toEqual(['Pause', 'Resume'])
  expect(pauseChoices(true, true)).toEqual(['Resume'])
  expect(pauseChoices(false, false)).toEqual(['Pause'])
})
