import { expect, test } from 'vitest'
import { startBroker } from '../../../harness/broker-process.js'

test.each([
  ['/', { 'x-amz-target': 'AmazonSQS.ListQueues' }, /#UnsupportedOperation".*--sqs on/],
  ['/0/q', { authorization: 'AWS4-HMAC-SHA256 Credential=a/20270101/any/sqs/aws4_request' }, /<Message>.*--sqs on/],
])('without --sqs on, an SQS request to %s gets an error of its protocol', async (path, headers, error) => {
  const { http } = await startBroker()
  const answer = await fetch(`http://127.0.0.1:${http!.port}${path}`, { method: 'POST', headers, body: '{}' })
  expect([answer.status, await answer.text()]).toEqual([400, expect.stringMatching(error)])
})
