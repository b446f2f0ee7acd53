import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import * as internal from '../../../src/node/member-keys.js'
import { HandlerThread } from '../../../src/node/threads/handler-thread.js'
import { memberWith } from '../../harness/group-member.js'

test('a refused acknowledgement that the handler does not await does not end the thread', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'gomq-thread-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const path = join(directory, 'handler.mjs')
  writeFileSync(path, 'export default (message) => { message.ack(); return message.text }')
  const thread = new HandlerThread(path)
  onTestFinished(() => thread.end())
  const { subscription } = memberWith(['a', 'b'])
  const late = (await subscription.next()).value!
  late[internal.attempt].settleForProgram('retry', 'its time limit passed')
  expect(await thread.run(late)).toBe('a')
  expect(await thread.run((await subscription.next()).value!)).toBe('b')
})
