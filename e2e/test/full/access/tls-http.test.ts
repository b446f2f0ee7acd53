import { once } from 'node:events'
import { type RequestOptions, request as requestPlain } from 'node:http'
import { request as requestTls } from 'node:https'
import { text } from 'node:stream/consumers'
import { connect as connectTls } from 'node:tls'
import { connect } from '@gomq/client'
import { freePort } from '@gomq/test-support'
import { expect, onTestFinished, test } from 'vitest'
import { CertificateAuthority, pem } from '../../support/clients/certificates.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { embeddedBroker, portOf } from '../../support/processes/embedded-broker.js'

interface Answer {
  readonly status: number
  readonly body: string
}

function authority(name?: string): CertificateAuthority {
  const made = new CertificateAuthority(name)
  onTestFinished(() => made[Symbol.dispose]())
  return made
}

function ask(url: string, options: RequestOptions & Record<string, unknown> = {}, body = ''): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const request = url.startsWith('https:') ? requestTls : requestPlain
    request(url, { ...options, agent: false }, (answer) =>
      text(answer).then((content) => resolve({ status: answer.statusCode!, body: content }), reject),
    )
      .on('error', reject)
      .end(body)
  })
}

const JSON_POST = { method: 'POST', headers: { 'content-type': 'application/json' } }

test('the broker serves HTTP over TLS, and without TLS at the address of --http-plain', async () => {
  const trusted = authority()
  const { cert, key } = trusted.issue('broker')
  const plain = `127.0.0.1:${await freePort()}`
  const broker = await embeddedBroker({ 'tls-cert': cert, 'tls-key': key, 'http-plain': plain })
  const secure = { ca: pem(trusted.ca) }
  const message = JSON.stringify({ topic: 'a', body: 'b', qos: 1 })
  const https = broker.httpUrl!
  expect(await ask(`${https}/pub`, { ...secure, ...JSON_POST }, message)).toMatchObject({ status: 200 })
  expect(await ask(`http://${plain}/pub`, JSON_POST, message)).toMatchObject({ status: 200 })

  const { status, body } = await ask(`${https.replace('https', 'http')}/version`)
  expect(status).toBe(400)
  expect(JSON.parse(body)).toMatchObject({
    code: 'PROTOCOL_ERROR',
    detail: expect.stringContaining('https:// instead of http://'),
  })
})

test('an idle TLS connection does not delay the stop of the broker, and an unfinished request times out', async () => {
  const trusted = authority()
  const { cert, key } = trusted.issue('broker')
  const args = ['--tls-cert', cert, '--tls-key', key, '--shutdown-timeout-ms', '30000']
  await using broker = await BrokerProcess.start({ args })
  const options = { host: '127.0.0.1', port: portOf(broker.httpUrl), ca: pem(trusted.ca) }
  const [waiting, half] = [connectTls(options), connectTls(options)]
  waiting.write('GET /healthz HTTP/1.1\r\nHost: localhost\r\n\r\n')
  half.write('GET /healthz HTTP/1.1\r\n')
  const [answer] = (await once(waiting, 'data')) as [Buffer]
  expect(answer.toString()).toContain('200 OK')
  const [refusal] = (await once(half, 'data')) as [Buffer]
  expect(refusal.toString()).toContain('408 Request Timeout')
  expect(await broker.stop()).toBe(0)
  await expect.poll(() => broker.stderr).toContain('"msg":"stopped"')
  expect(broker.stderr).not.toContain('stopping took too long')
})

test('pages of the same https origin may send requests, pages of the http origin may not', async () => {
  const trusted = authority()
  const { cert, key } = trusted.issue('broker')
  const broker = await embeddedBroker({ 'tls-cert': cert, 'tls-key': key })
  const host = broker.httpUrl!.replace('https://', '')
  const from = (origin: string) => ask(`https://${host}/version`, { ca: pem(trusted.ca), headers: { origin } })
  expect(await from(`https://${host}`)).toMatchObject({ status: 200 })
  expect(await from(`http://${host}`)).toMatchObject({ status: 403 })
})

test('a client without a certificate of --tls-ca may only ask whether the broker is healthy', async () => {
  const trusted = authority()
  const { cert, key } = trusted.issue('broker')
  const broker = await embeddedBroker({ 'tls-cert': cert, 'tls-key': key, 'tls-ca': trusted.ca })
  const url = broker.httpUrl!
  const ca = pem(trusted.ca)
  const client = trusted.issue('client')
  const known = { ca, cert: pem(client.cert), key: pem(client.key) }
  expect(await ask(`${url}/version`, known)).toMatchObject({ status: 200 })
  expect(JSON.parse((await ask(`${url}/healthz`, known)).body)).toHaveProperty('connections')

  expect(await ask(`${url}/healthz`, { ca })).toEqual({ status: 200, body: '{"status":"ok"}' })
  expect(await ask(`${url}/readyz`, { ca })).toMatchObject({ status: 200 })
  for (const path of ['/version', '/metrics', '/v1/sessions', '/healthz/../metrics', '//v1/sessions']) {
    const { status, body } = await ask(`${url}${path}`, { ca })
    expect([path, status, JSON.parse(body)]).toEqual([
      path,
      401,
      expect.objectContaining({ detail: expect.stringContaining('this client shows no certificate') }),
    ])
  }
})

test('a certificate logs in its user over every protocol, cannot create a password or a token, and does not count in a request that another broker has forwarded', async () => {
  const trusted = authority()
  const { cert, key } = trusted.issue('broker')
  const broker = await embeddedBroker({ 'tls-cert': cert, 'tls-key': key, 'tls-ca': trusted.ca })
  const as = (name: string) => {
    const files = trusted.issue(name)
    return { ca: pem(trusted.ca), cert: pem(files.cert), key: pem(files.key) }
  }
  const [root, gateway] = [as('root'), as('gateway')]
  const send = (method: string, path: string, who: object, body: object, headers = {}) =>
    ask(
      `${broker.httpUrl}${path}`,
      { ...who, method, headers: { 'content-type': 'application/json', ...headers } },
      JSON.stringify(body),
    )
  const add = async (user: object, who: object) => expect((await send('POST', '/v1/users', who, user)).status).toBe(200)
  await add({ name: 'first', password: 'correct horse', administer: ['#'] }, root)
  const first = { authorization: `Basic ${btoa('first:correct horse')}` }
  for (const user of [
    { name: 'root', login: 'certificate', administer: ['#'] },
    { name: 'gateway', login: 'certificate', publish: ['a'] },
  ])
    expect((await send('POST', '/v1/users', root, user, first)).status).toBe(200)

  await using client = await connect(broker.url, { tls: gateway })
  await client.publish('a', 'm', { qos: 1 })
  await expect(client.publish('b', 'm', { qos: 1 })).rejects.toMatchObject({ code: 'NOT_AUTHORIZED' })
  expect((await send('POST', '/pub', gateway, { topic: 'a', body: 'm' })).status).toBe(200)
  const passedOn = { 'gomq-from': '127.0.0.1' }
  expect((await send('POST', '/pub', gateway, { topic: 'a', body: 'm' }, passedOn)).status).toBe(401)

  const password = { name: 'gateway', password: 'outlives it' }
  for (const [method, path, body] of [
    ['PUT', '/v1/users', password],
    ['POST', '/v1/tokens', { name: 'for ever' }],
  ] as const)
    expect(await send(method, path, gateway, body), path).toMatchObject({
      status: 403,
      body: expect.stringContaining('a certificate is not enough'),
    })
  expect((await send('PUT', '/v1/users', root, password)).status).toBe(200)
})
