import { expect, test } from 'vitest'
import { type AmountWords, type TopicExplanation, topicFacts } from '../../src/index.js'

test.for([
  ['text', '{"on":true}', '{"on":true}'],
  ['json', { on: true }, '{"on":true}'],
  ['text', 'lit', '"lit"'],
] as const)('a retained value of the type %s is shown without escaped quotes: %j', ([encoding, value, shown]) => {
  const explanation = { topic: 'a', retained: { encoding, value, offset: 7 } } as TopicExplanation
  expect(topicFacts(explanation, {} as AmountWords).flat()).toContain(`${shown}, at offset 7`)
})
