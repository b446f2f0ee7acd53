import type { FastifyRequest } from 'fastify'
import { expect, test } from 'vitest'
import { clientOf, isOnThisMachine, RequestClients } from '../../../../src/node/http/access/forwarded-identity.js'
import { type ClientOrigin, setForwardedOrigin } from '../../../../src/node/origin/client-origin.js'

const NAME = 'Gerät. 7'
const CLIENT = { address: '192.0.2.1', port: 1, host: 'mq.example', scheme: 'https' }
const MEMBER = { address: '10.0.0.2', port: 2 }

function request(origin: ClientOrigin, headers: object, method = 'GET', socket = {}): FastifyRequest {
  setForwardedOrigin(socket as FastifyRequest['raw']['socket'], origin)
  return { method, url: '/v1/topics', headers, raw: { socket } } as unknown as FastifyRequest
}

/** The headers with which a member forwards the request of a client with a certificate. */
function headersOf(secret: string, address = CLIENT.address): Record<string, string> {
  const own = request({ address, port: 1, certificateName: NAME }, { host: CLIENT.host }, 'GET', { encrypted: true })
  return new RequestClients(secret).headersFor(own)
}

/** What a leader makes of a request. */
function seen(secret: string, headers: object, origin: ClientOrigin = MEMBER, method = 'GET') {
  const [clients, got] = [new RequestClients(secret), request(origin, headers, method)]
  const refusal = clients.handleRequest(got)?.message
  const [name, passedOn] = [clients.certificateNameOf(got), clients.headersFor(got)]
  return { refusal, client: clientOf(got), name, passedOn, isLocal: isOnThisMachine(got) }
}

test('the client counts at another broker with the same secret, for the same request', () => {
  const headers = headersOf('s')
  expect(seen('s', headers)).toMatchObject({ client: CLIENT, name: NAME, passedOn: headers })
  const unproved = { client: { ...MEMBER, scheme: 'http' }, name: undefined }
  expect(seen('s', headers, MEMBER, 'DELETE')).toMatchObject(unproved)
  expect(seen('another', headers)).toMatchObject(unproved)
  expect(seen('s', { 'gomq-from': 'a', 'gomq-certificate': headers['gomq-client'] })).toMatchObject(unproved)
})

test('without a secret nothing is signed, and no signature is accepted', () => {
  expect(headersOf('')).toEqual({ 'gomq-from': CLIENT.address, 'gomq-host': 'mq.example' })
  expect(seen('', { ...headersOf('s'), 'gomq-certificate': 'YQ.' })).toMatchObject({ client: MEMBER, name: undefined })
})

test.each(['s', ''])("a client is on the leader's machine only if its member is too; secret: %j", (secret) => {
  const isLocal = (client: string, member: string) =>
    seen(secret, headersOf(secret, client), { address: member, port: 2 }).isLocal
  expect([isLocal('::1', '::1'), isLocal('::1', MEMBER.address), isLocal(CLIENT.address, '::1')]).toEqual([
    ...[true, false, false],
  ])
})

test('in the network of the load balancers, only a broker needs no PROXY header', () => {
  const refusalOf = (secret: string, headers: object, address: string) =>
    seen(secret, headers, { address, port: 2, lacksHeader: true }).refusal
  expect(refusalOf('s', headersOf('s'), MEMBER.address)).toBeUndefined()
  expect(refusalOf('', headersOf(''), '::1')).toBeUndefined()
  expect(refusalOf('s', headersOf(''), '::1')).toContain('PROXY protocol')
  expect(refusalOf('', headersOf(''), MEMBER.address)).toContain('PROXY protocol')
  expect(refusalOf('', {}, '::1')).toContain('PROXY protocol')
})

test('an unsigned host counts only from this machine', () => {
  const hostFrom = (address: string) => seen('', { ...headersOf(''), host: 'leader' }, { address, port: 2 }).passedOn
  expect(['127.0.0.1', MEMBER.address].map((each) => hostFrom(each)['gomq-host'])).toEqual([CLIENT.host, 'leader'])
})
