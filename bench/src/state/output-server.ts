// The web server of the workload `output-readers`. Each request streams the output of the job that its path names.
import { once } from 'node:events'
import { createServer } from 'node:http'
import { connect } from '@gomq/client'

const answers = (await connect(process.argv[2]!)).queue('answers')
const server = createServer((request, response) => answers.job(request.url!.slice(1)).serveOutput(response))
await once(server.listen(0, '127.0.0.1'), 'listening')
process.on('disconnect', () => process.exit())
process.on('message', () => {
  globalThis.gc!()
  process.send!(process.memoryUsage())
})
process.send!(server.address()!)
