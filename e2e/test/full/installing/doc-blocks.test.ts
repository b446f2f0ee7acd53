import { expect, test } from 'vitest'
import { blocksOf, commandsOf, isService, printsOf } from '../../support/installing/doc-blocks.js'

const PAGE = `# A page

\`\`\`js
console.log(1 + 2) // 3
\`\`\`

<!-- not run: needs a camera -->

\`\`\`sh
gomqctl pub - < photo.jpg
\`\`\`

- in a list:

  \`\`\`sh
  # nothing but a comment
  npx gomqctl --topic 'a/#' \\
    sub --count 3   # the first three
  gomqctl --topic '#' sub
  \`\`\`

<!-- runs beside the next examples -->
\`\`\`
plain
\`\`\`
`

test('the blocks of a page have a language, a line and a text, and a reason if they do not run', () => {
  const blocks = blocksOf(PAGE)
  expect(blocks.map(({ language, line, notRun }) => [language, line, notRun])).toEqual([
    ['js', 3, undefined],
    ['sh', 9, 'needs a camera'],
    ['sh', 15, undefined],
    ['', 23, undefined],
  ])
  expect(blocks.map(({ runsBeside }) => runsBeside)).toEqual([false, false, false, true])
  expect(blocks[0]!.text).toBe('console.log(1 + 2) // 3\n')
  expect(printsOf(blocks[0]!.text)).toEqual(['3'])
})

test('an error names a block without an end', () => {
  expect(() => blocksOf('text\n```js\nfoo()\n')).toThrow('the block at line 2 has no end')
})

test('a # begins a comment of a command, but not inside a topic filter', () => {
  expect(commandsOf(blocksOf(PAGE)[2]!)).toEqual([
    { line: 17, text: "npx gomqctl --topic 'a/#'  sub --count 3", comment: 'the first three' },
    { line: 19, text: "gomqctl --topic '#' sub", comment: '' },
  ])
})

test.each([
  [true, "mq.worker('a', options, handle)"],
  [
    true,
    "const mailer = mq.worker<Mail>('a', options, handle)\nprocess.once('SIGTERM', async () => {\n  await mq.close()\n})",
  ],
  [true, 'for await (const order of orders) await order.ack()'],
  [false, 'for await (const order of ordersUntilEnd) await order.ack()\nawait mq.close()'],
  [false, "test('a', () => {\n  mq.worker('a', options, handle)\n})"],
  [false, "await mq.publish('a', 1)"],
])('a service consumes and does not close: %s for %j', (expected, module) => {
  expect(isService(module)).toBe(expected)
})
