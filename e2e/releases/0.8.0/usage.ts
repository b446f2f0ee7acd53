// Release 0.8.0 exports the same names as 0.7.0. These are its new members, as a program in strict TypeScript used
// them. The file never changes: it is compiled, not run.
import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'

const mq = await connect('gomq://127.0.0.1:9000', { tls: undefined })
const pages = mq.queue<{ page: number }>('pages', { strictCheckpoints: true })
await pages.set({ inWorkMax: 2, pin: true })
await pages.unpin(['inWorkMax'])
await pages.unpin()

const { groups, jobs } = admin(mq)
await groups.set('$queues/pages', { maxAttempts: 3, pin: true, unpin: ['rate'] })
const { pins = [], declared } = await groups.get('$queues/pages')
const authors: (string | null)[] = pins.map(({ by }) => by)
await jobs.cancelAll({ allQueues: true, states: ['queued'], payload: 'acme', dryRun: true })
void [authors, declared]
