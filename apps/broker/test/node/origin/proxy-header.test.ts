import { array, assert, integer, ipV4, ipV6, option, property, string, uint8Array } from 'fast-check'
import { describe, expect, test } from 'vitest'
import { encodeProxyHeader, parseProxyHeader } from '../../../src/node/origin/proxy-header.js'

const ports = integer({ min: 0, max: 65_535 })
const line = (text: string) => Buffer.from(text, 'latin1')

/** An IPv6 address as Node writes it. An IPv4 address inside an IPv6 address becomes a plain IPv4 address. */
const written = (address: string) => parseProxyHeader(encodeProxyHeader({ address, port: 1 }))!.origin!.address

test("a header contains the client's address, whatever follows it, and is read when its last byte has arrived", () => {
  const names = option(
    string({ maxLength: 64 }).map((name) => `${name}é`),
    { nil: undefined },
  )
  assert(
    property(ipV4(), ports, names, uint8Array(), (address, port, certificateName, rest) => {
      const header = encodeProxyHeader({ address, port, certificateName })
      const origin = { address, port, ...(certificateName !== undefined && { certificateName }) }
      const found = { origin, byteLength: header.byteLength }
      expect(parseProxyHeader(Buffer.concat([header, rest]))).toEqual(found)
      expect(parseProxyHeader(header.subarray(0, -1))).toBeUndefined()
    }),
  )
  assert(property(ipV6(), (address) => written(written(address)) === written(address)))
  expect(['::1', 'fe80::1%br-lan.7', '2001:DB8:0:0:1::', '::ffff:192.0.2.7'].map(written)).toEqual([
    ...['::1', 'fe80::1', '2001:db8:0:0:1::', '192.0.2.7'],
  ])
})

test('version 1 is one line of text, and version 2 has the binary form of load balancers', () => {
  expect(parseProxyHeader(line('PROXY TCP4 192.0.2.7 198.51.100.1 56324 1883\r\n\x10'))).toEqual({
    origin: { address: '192.0.2.7', port: 56_324 },
    byteLength: 46,
  })
  expect(parseProxyHeader(line('PROXY TCP6 2001:db8::7 ::1 7 8\r\n'))?.origin?.address).toBe('2001:db8::7')
  expect(parseProxyHeader(line('PROXY TCP6 ::ffff:192.0.2.7 ::1 7 8\r\n'))?.origin?.address).toBe('192.0.2.7')
  expect(parseProxyHeader(line('PROXY UNKNOWN ff::1 ff::2 1 2\r\n'))).toEqual({ origin: undefined, byteLength: 31 })
  const signature = '0d0a0d0a000d0a515549540a'
  const addresses = 'c0000207c6336401dc04075b'
  // The header has an extra field, which the broker ignores.
  expect(parseProxyHeader(Buffer.from(`${signature}21110010${addresses}04000100`, 'hex'))).toEqual({
    origin: { address: '192.0.2.7', port: 56_324 },
    byteLength: 32,
  })
  const mapped = `${'00'.repeat(10)}ffffc0000207${'00'.repeat(16)}dc04075b`
  expect(parseProxyHeader(Buffer.from(`${signature}21210024${mapped}`, 'hex'))?.origin?.address).toBe('192.0.2.7')
  // A health check of the load balancer, and a client that did not connect over TCP.
  for (const head of ['20000000', '21000000'])
    expect(parseProxyHeader(Buffer.from(`${signature}${head}`, 'hex'))).toEqual({ origin: undefined, byteLength: 16 })
})

describe('the PROXY protocol refuses', () => {
  const signature = '0d0a0d0a000d0a515549540a'
  test.each([
    ['a client that speaks for itself', line('GET / HTTP/1.1\r\n')],
    ['a connection of MQTT', Buffer.of(0x10, 13)],
    ['an address that is none', line('PROXY TCP4 192.0.2.777 192.0.2.1 1 2\r\n')],
    ['an address of the other kind', line('PROXY TCP4 ::1 ::1 1 2\r\n')],
    ['a port that is none', line('PROXY TCP4 192.0.2.7 192.0.2.1 65536 2\r\n')],
    ['a line without end', line(`PROXY TCP4 ${'1'.repeat(100)}`)],
    ['a header without end', Buffer.from(`${signature}2111ffff`, 'hex')],
    ['a third version', Buffer.from(`${signature}31110000`, 'hex')],
    ['one that is too short for its addresses', Buffer.from(`${signature}2111000400000000`, 'hex')],
    ['a field beyond its end', Buffer.from(`${signature}2111000f${'00'.repeat(12)}200001`, 'hex')],
  ])('%s', (_, bytes) => {
    expect(() => parseProxyHeader(bytes)).toThrow(/PROXY protocol/)
  })

  test('any other damage, with the same error', () => {
    const starts = [`${signature}2111`, `${signature}2121`, Buffer.from('PROXY TCP4 ').toString('hex')]
    const bytes = array(integer({ min: 0, max: 255 }), { maxLength: 200 })
    assert(
      property(integer({ min: 0, max: 2 }), bytes, (start, rest) => {
        try {
          parseProxyHeader(Buffer.concat([Buffer.from(starts[start]!, 'hex'), Buffer.from(rest)]))
        } catch (error) {
          expect(error).toMatchObject({ code: 'PROTOCOL_ERROR' })
        }
      }),
    )
  })
})
