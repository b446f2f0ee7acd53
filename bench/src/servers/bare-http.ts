import { createServer } from 'node:http'

const ANSWER = '{"accepted":true}'

/**
 * The baseline ("floor") of the HTTP workload: the least that an HTTP server in Node.js must do to accept a message. It
 * reads and parses the JSON body and answers, but checks and stores nothing.
 */
createServer((request, response) => {
  const chunks: Buffer[] = []
  request.on('data', (chunk: Buffer) => chunks.push(chunk))
  request.on('end', () => {
    JSON.parse(Buffer.concat(chunks).toString())
    // With HTTP/1.0, which `ab` uses, a connection stays open only if the answer has a content length.
    response.writeHead(202, { 'content-type': 'application/json; charset=utf-8', 'content-length': ANSWER.length })
    response.end(ANSWER)
  })
}).listen(0, '127.0.0.1', function (this: ReturnType<typeof createServer>) {
  const address = this.address() as { port: number }
  process.stdout.write(`bare ready http=127.0.0.1:${address.port}\n`)
})

process.on('SIGTERM', () => process.exit(0))
