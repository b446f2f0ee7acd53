// Start PostgreSQL and the broker with `docker compose up` in this folder, and then run `npm start`.
import { connect } from '@gomq/client'
import { createOutbox } from '@gomq/postgres'
import pg from 'pg'

const pool = new pg.Pool({
  connectionString: process.env['DATABASE_URL'] ?? 'postgres://postgres:shop@127.0.0.1/postgres',
})
// Without these two listeners, `pg` ends the process when the database goes away.
pool.on('error', (error) => console.warn(error.message)) // the database has ended an idle connection
pool.on('connect', (client) => client.on('error', () => {})) // or one in use, whose query then fails
const mq = await connect(process.env['GOMQ_URL'] ?? 'gomq://127.0.0.1:9000')
const outbox = createOutbox()
await outbox.migrate(pool)
await pool.query('create table if not exists orders (id serial primary key)')
await pool.query('create table if not exists invoices (order_id int)')
const relay = outbox.relay(pool, mq)

async function inTransaction<T>(work: (client: pg.PoolClient) => Promise<T>): Promise<T> {
  const client = await pool.connect()
  try {
    await client.query('begin')
    const result = await work(client)
    await client.query('commit')
    client.release()
    return result
  } catch (error) {
    // Closes the connection, which rolls back.
    client.release(true)
    throw error
  }
}

const worker = mq.worker<{ id: number }>('orders/#', { group: 'billing', from: 'earliest' }, (message) =>
  inTransaction(async (client) => {
    if (await outbox.once(client, message)) await client.query('insert into invoices values ($1)', [message.value.id])
    return `invoice for order ${message.value.id}`
  }),
)

const job = await inTransaction(async (client) => {
  const { rows } = await client.query('insert into orders default values returning id')
  return outbox.add(client, 'billing', 'orders/eu', rows[0])
})

// The broker knows the job once the relay has sent it. While the database is away, the program waits.
const isSent = () =>
  outbox.status(pool).then(
    ({ waiting }) => waiting === 0,
    () => false,
  )
while (!(await isSent())) await new Promise((resolve) => setTimeout(resolve, 20))
console.log(await mq.group(job.group).job(job.id).result())

await worker.close()
await relay.close()
await mq.close()
await pool.end()
