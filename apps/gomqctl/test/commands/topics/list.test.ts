import { PassThrough } from 'node:stream'
import type { Message } from '@gomq/client'
import { expect, test } from 'vitest'
import { printTables } from '../../../src/commands/topics/list.js'
import { Exit, ExitCode } from '../../../src/output/exit.js'
import { Output } from '../../../src/output/output.js'

test('the table is also printed if the reading ends with an error, as it does after a skipped record', async () => {
  async function* messages() {
    yield { offset: 0, timestamp: 0, topic: 't', key: null, value: 'good' } as Message
    throw new Exit(ExitCode.DATA)
  }
  const screen = new PassThrough()
  const output = new Output(screen)
  await expect(printTables(messages(), output)).rejects.toBeInstanceOf(Exit)
  await output.flush()
  expect(String(screen.read())).toContain('good')
})
