import { fileURLToPath } from 'node:url'
import { expect, test, vi } from 'vitest'
import { gomqctlProcess } from '../../support/clients/gomqctl.js'
import { finish } from '../../support/installing/packed-project.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { nodeOfVersion } from '../../support/processes/node-program.js'

const fileOf = (path: string) => fileURLToPath(new URL(path, import.meta.url))
/** The oldest supported version, as README.md names it. */
const OLDEST = '26.1.0'

const PROGRAM = `
import { connect } from '@gomq/client'
const mq = await connect(process.argv[1])
const jobs = await mq.subscribe('jobs', { group: 'workers', from: 'earliest' })
await mq.publish('jobs', { id: 7 }, { qos: 2 })
const { value: job } = await jobs.next()
await job.ack()
await mq.close()
console.log(process.version, JSON.stringify(job.value))
`

test.each([OLDEST])('broker, client and gomqctl work on Node.js %s', async (version) => {
  const node = nodeOfVersion(version)
  vi.stubEnv('TEST_NODE', node)
  await using broker = await BrokerProcess.start()
  const ran = await finish(node, ['--input-type=module', '--eval', PROGRAM, broker.url], fileOf('../../..'))
  expect(ran).toMatchObject({ code: 0, stderr: '' })
  expect(ran.stdout).toMatch(new RegExp(`^v${version.replaceAll('.', '\\.')}.* \\{"id":7\\}\n$`))
  expect(await gomqctlProcess(broker, ['-t', 'jobs', '--json', 'list'])).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('"jobs"'),
  })
  expect(await broker.stop()).toBe(0)
})
