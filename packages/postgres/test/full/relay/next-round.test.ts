import { expect, test } from 'vitest'
import { runnerOf } from '../../../src/database/libraries.js'
import { Tables } from '../../../src/database/tables.js'
import { nextRound } from '../../../src/relay/next-round.js'
import { type Setting, usePostgres } from '../harness/setting.js'

const setUp = usePostgres()
const QUEUE = { queue: 'q' }

/** Empties the outbox round by round. @returns the `seq` of each round's rows, and the number of all rows read */
async function takeAll({ pool, schema, table }: Setting) {
  let read = 0
  const run = runnerOf(async (text: string, values: string[]) => {
    const { rows } = await pool.query(text, values)
    read += rows.length
    return rows
  })
  const rounds: number[][] = []
  for (let scale = 1; ;) {
    const { blocks, nextScale } = await nextRound({ run, tables: new Tables(schema), isUpgraded: true }, scale)
    if (blocks.length === 0) return { rounds, read }
    rounds.push(blocks.flat().map(({ seq }) => Number(seq)))
    await pool.query(`delete from ${table('outbox')} where seq in (${rounds.at(-1)})`)
    scale = nextScale
  }
}

test('jobs pass the cancellations that cannot free their names', async () => {
  const setting = await setUp()
  const { outbox, commit, relayAll } = setting
  const sent = await commit((client) => outbox.add(client, QUEUE, '', { unique: 'sent' }))
  await relayAll()
  await commit(async (client) => {
    const add = (unique?: string) => outbox.add(client, QUEUE, '', { unique })
    await outbox.cancel(client, await add('a')) // 2, 3
    await add('b')
    await outbox.cancel(client, { ...QUEUE, unique: 'b' })
    await outbox.cancel(client, sent) // 6
    await add('c')
    await add('sent')
    await outbox.cancel(client, { ...QUEUE, id: '0'.repeat(24) }) // 9
    await add()
    await add('d')
  })
  expect((await takeAll(setting)).rounds).toEqual([[2, 4, 7], [3, 5, 6], [8, 10], [9], [11]])
})

test('rounds that can take only one row read only a few, and grow again afterwards', async () => {
  const setting = await setUp()
  const { outbox, commit } = setting
  await commit(async (client) => {
    for (let i = 0; i < 100; i++) await outbox.cancel(client, await outbox.add(client, QUEUE, '', { unique: 'n' }))
    for (let i = 0; i < 500; i++) await outbox.add(client, QUEUE, '')
  })
  const { rounds, read } = await takeAll(setting)
  expect(read).toBeLessThan(5 * 700)
  expect(rounds.length).toBeLessThan(210)
})

test('a flow without a name is in one round too, although it is longer than a read', async () => {
  const setting = await setUp()
  const { outbox, commit } = setting
  await commit(async (client) => {
    const after: string[] = []
    for (let i = 0; i < 3; i++) after.push((await outbox.add(client, QUEUE, 'x'.repeat(300_000))).id)
    await outbox.add(client, QUEUE, '', { after })
  })
  expect((await takeAll(setting)).rounds).toEqual([[1, 2, 3, 4]])
})
