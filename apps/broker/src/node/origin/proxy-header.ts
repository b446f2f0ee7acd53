import { isIPv4, isIPv6 } from 'node:net'
import { GomqError } from '@gomq/protocol'
import { bytesOfAddress, textOfAddress } from './address-bytes.js'
import type { ClientOrigin } from './client-origin.js'

/** Largest header of version 1, and of version 2 with the fields that load balancers add. */
const LINE_BYTES_MAX = 107
const HEADER_BYTES_MAX = 4096

const LINE_START = Buffer.from('PROXY ')
const SIGNATURE = Buffer.from('\r\n\r\n\0\r\nQUIT\n', 'latin1')
/** Bytes of signature, version and command, family, and length. */
const FIXED_BYTES = 16

const COMMAND = { LOCAL: 0x20, PROXY: 0x21 } as const
/** Address families over TCP. */
const FAMILY = { IPV4: 0x11, IPV6: 0x21 } as const
/** Fields after the addresses: data about TLS, and inside it the name in the client's certificate. */
const FIELD = { TLS: 0x20, CERTIFICATE_NAME: 0x22 } as const
/** An empty field from the range for applications: the client uses WebSocket. */
const WEBSOCKET_FIELD = 0xe7
/** Flags: the client uses TLS, and has sent a certificate on this connection. */
const TLS_WITH_CERTIFICATE = 0x03

/** A complete header of the PROXY protocol. */
export interface ProxyHeader {
  /** Undefined: the sender itself is the client, for example a load balancer that checks the broker's health. */
  readonly origin: ClientOrigin | undefined
  /** Bytes of the header; the bytes of the client follow it. */
  readonly byteLength: number
}

/**
 * Encodes the address of a client as a header of version 2.
 *
 *     0d 0a 0d 0a 00 0d 0a 51 55 49 54 0a | 21 | u8 family | u16 length
 *     client's address | this end's address: zeros | u16 client's port | u16 zero
 *     20 | u16 length | 03 | u32 zero | 22 | u16 length | name in the certificate      if the client has one
 *     e7 | u16 zero                                                                    if it uses WebSocket
 */
export function encodeProxyHeader({ address, port, certificateName, isWebSocket }: ClientOrigin): Buffer {
  const bytes = bytesOfAddress(address)
  const ports = Buffer.alloc(4)
  ports.writeUInt16BE(port)
  const fields =
    certificateName === undefined
      ? []
      : [
          field(
            FIELD.TLS,
            Buffer.concat([
              Buffer.of(TLS_WITH_CERTIFICATE, 0, 0, 0, 0),
              field(FIELD.CERTIFICATE_NAME, Buffer.from(certificateName)),
            ]),
          ),
        ]
  if (isWebSocket) fields.push(field(WEBSOCKET_FIELD, Buffer.alloc(0)))
  const body = Buffer.concat([bytes, Buffer.alloc(bytes.byteLength), ports, ...fields])
  const head = Buffer.of(COMMAND.PROXY, bytes.byteLength === 4 ? FAMILY.IPV4 : FAMILY.IPV6, 0, 0)
  head.writeUInt16BE(body.byteLength, 2)
  return Buffer.concat([SIGNATURE, head, body])
}

/**
 * Parses a header of version 1 or 2.
 * @returns undefined if more bytes are needed
 * @throws GomqError PROTOCOL_ERROR  there is no header, or it is too long or invalid
 */
export function parseProxyHeader(bytes: Buffer): ProxyHeader | undefined {
  if (startsLike(bytes, SIGNATURE)) return parseBinary(bytes)
  if (startsLike(bytes, LINE_START)) return parseLine(bytes)
  throw missingProxyHeader()
}

/** Whether the first bytes of a connection are, or may become, a header. */
export function mayBeProxyHeader(bytes: Buffer): boolean {
  return startsLike(bytes, SIGNATURE) || startsLike(bytes, LINE_START)
}

/** The refusal of a connection that should have started with a header. */
export function missingProxyHeader(): GomqError {
  return refused('does not begin with one')
}

/** Whether the bytes begin with `expected`, or are a prefix of it. */
function startsLike(bytes: Buffer, expected: Buffer): boolean {
  const length = Math.min(bytes.byteLength, expected.byteLength)
  return bytes.subarray(0, length).equals(expected.subarray(0, length))
}

/** Parses `PROXY TCP4 192.0.2.7 192.0.2.1 56324 1883\r\n` or `PROXY UNKNOWN\r\n`. */
function parseLine(bytes: Buffer): ProxyHeader | undefined {
  const end = bytes.subarray(0, LINE_BYTES_MAX).indexOf('\r\n')
  if (end < 0) {
    if (bytes.byteLength < LINE_BYTES_MAX) return undefined
    throw refused(`has a line of more than ${LINE_BYTES_MAX} bytes`)
  }
  const byteLength = end + 2
  const [, family, address = '', , port = '', , ...rest] = bytes.subarray(0, end).toString('latin1').split(' ')
  if (family === 'UNKNOWN') return { origin: undefined, byteLength }
  const isAddress = family === 'TCP4' ? isIPv4(address) : family === 'TCP6' && isIPv6(address)
  if (!isAddress || !/^\d{1,5}$/.test(port) || Number(port) > 65_535 || rest.length > 0)
    throw refused('has a line that names no client')
  return { origin: { address: textOfAddress(bytesOfAddress(address)), port: Number(port) }, byteLength }
}

function parseBinary(bytes: Buffer): ProxyHeader | undefined {
  if (bytes.byteLength < FIXED_BYTES) return undefined
  const [command, family] = bytes.subarray(SIGNATURE.byteLength)
  const byteLength = FIXED_BYTES + bytes.readUInt16BE(FIXED_BYTES - 2)
  if (byteLength > HEADER_BYTES_MAX) throw refused(`has ${byteLength} bytes; the limit is ${HEADER_BYTES_MAX}`)
  if (command !== COMMAND.PROXY && command !== COMMAND.LOCAL) throw refused('has a version other than 1 or 2')
  if (bytes.byteLength < byteLength) return undefined
  const addressBytes = family === FAMILY.IPV4 ? 4 : family === FAMILY.IPV6 ? 16 : undefined
  if (command === COMMAND.LOCAL || addressBytes === undefined) return { origin: undefined, byteLength }
  const body = bytes.subarray(FIXED_BYTES, byteLength)
  const behind = 2 * addressBytes + 4
  if (body.byteLength < behind) throw refused('is too short for its addresses')
  const address = textOfAddress(body.subarray(0, addressBytes))
  const port = body.readUInt16BE(2 * addressBytes)
  const fields = fieldsOf(body.subarray(behind))
  const tls = fields.get(FIELD.TLS)
  const names =
    tls !== undefined && (tls[0]! & TLS_WITH_CERTIFICATE) === TLS_WITH_CERTIFICATE ? tls.subarray(5) : undefined
  const certificateName = names && fieldsOf(names).get(FIELD.CERTIFICATE_NAME)?.toString()
  const origin = { address, port, ...(certificateName !== undefined && { certificateName }) }
  return { origin: fields.has(WEBSOCKET_FIELD) ? { ...origin, isWebSocket: true } : origin, byteLength }
}

/**
 * Parses type-length-value fields.
 * @throws GomqError PROTOCOL_ERROR  a field is longer than the remaining bytes
 */
function fieldsOf(bytes: Buffer): ReadonlyMap<number, Buffer> {
  const fields = new Map<number, Buffer>()
  let at = 0
  while (at < bytes.byteLength) {
    const start = at + 3
    const end = start <= bytes.byteLength ? start + bytes.readUInt16BE(at + 1) : Number.POSITIVE_INFINITY
    if (end > bytes.byteLength) throw refused('has a field that is longer than the header')
    fields.set(bytes[at]!, bytes.subarray(start, end))
    at = end
  }
  return fields
}

function field(type: number, value: Buffer): Buffer {
  const head = Buffer.of(type, 0, 0)
  head.writeUInt16BE(value.byteLength, 1)
  return Buffer.concat([head, value])
}

function refused(what: string): GomqError {
  return new GomqError(
    'PROTOCOL_ERROR',
    `this address asks for a header of the PROXY protocol, and the connection ${what}; let the load balancer send it`,
  )
}
