import { expect, test } from 'vitest'
import { sectionsOf } from '../src/client-sections.js'

const [queue, job] = [{ name: 'Queue' }, { name: 'QueueJob' }]

test('an export stands only in the first section that matches it', () => {
  expect(sectionsOf({ Jobs: ['QueueJob'], Queues: ['Queue.*'] }, [queue, job])).toEqual([
    { title: 'Jobs', exports: [job] },
    { title: 'Queues', exports: [queue] },
  ])
})

test('an export without a section is an error', () => {
  expect(() => sectionsOf({ Queues: ['Queue'] }, [queue, job])).toThrow('give QueueJob a section')
})
