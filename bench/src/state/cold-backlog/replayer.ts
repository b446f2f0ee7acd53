// Replays both topics in a process of its own, so that the event loop that times `add` stays idle.
import { replayRate } from './backlogs.js'

const [address, entries] = process.argv.slice(2)
process.send!('begun')
await replayRate(address!, ['orders', 'logs'], 2 * Number(entries))
process.exit(0)
