import { fileURLToPath } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'
import { gate } from '../../support/clients/job-world.js'
import { CLIENT_URL, start } from '../../support/loads/scenario.js'
import { nodeProgram } from '../../support/processes/node-program.js'
import { startProgram } from '../../support/workers/worker-process.js'

/** Asks a Hono server, which runs `onStop` in the middle of the answer. Returns all events of the answer. */
async function askStoppingServer(method: string, onStop: string): Promise<string> {
  const { broker, mq } = await start()
  const stopping = gate()
  onTestFinished(() => stopping.open())
  mq.queue('answers').work(async (job) => {
    await job.write('first')
    await stopping.opened
    await job.write('last')
  })
  const code = `import { serve } from '@hono/node-server'
    const mq = await (await import('${CLIENT_URL}')).connect('${broker.url}')
    const answer = async (request) => (await mq.queue('answers').add('')).serveOutput(request)
    const server = serve({ fetch: answer, port: 0, hostname: '127.0.0.1' }, ({ port }) => console.log(String(port)))
    process.once('SIGTERM', async () => {
      ${onStop}
      server.close(() => process.exit(0))
      console.log('stopping')
    })`
  const cwd = fileURLToPath(new URL('../../..', import.meta.url))
  const server = startProgram(nodeProgram(), ['--input-type=module', '-e', code], { cwd })
  await expect.poll(() => server.stdout).toContain('\n')
  const { body } = await fetch(`http://127.0.0.1:${server.stdout.trim()}/`, { method })
  let events = ''
  const reading = body!.pipeTo(new WritableStream({ write: (bytes) => void (events += Buffer.from(bytes)) }))
  await expect.poll(() => events).toContain('"first"')
  server.kill('SIGTERM')
  await expect.poll(() => server.stdout).toContain('stopping')
  stopping.open()
  await reading
  expect(await server.exitCode).toBe(0)
  return events
}

test('a server that stops finishes its answer to a POST, which no page can resume', async () => {
  expect(await askStoppingServer('POST', '')).toMatch(/"last"\n\nevent: finished/)
})

test('a server that closes its client at SIGTERM tells its readers to resume', async () => {
  expect(await askStoppingServer('GET', 'await mq.close()')).toMatch(/event: end\n.*"retriable":true/)
})
