import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto'
import type { Socket } from 'node:net'
import { readFirstBytes } from '@gomq/protocol/node'

const MAGIC_BYTES = 4
/** In version 2, the heads of messages have a checksum. */
const VERSION = 2
const NONCE_BYTES = 32
const HELLO_BYTES = MAGIC_BYTES + 1 + NONCE_BYTES
const PROOF_BYTES = 32

const OTHER_SECRET = 'the other broker has another --cluster-secret or another --cluster'

/**
 * What a connection between two brokers is for: replication messages, or the bytes of one client that is forwarded to
 * the leader.
 */
export type LinkPurpose = 'replication' | ClientPurpose

/** `client` is an MQTT client. */
export type ClientPurpose = 'client' | 'native'

/** The opener's first bytes, which state the purpose. */
const MAGICS: Readonly<Record<LinkPurpose, Buffer>> = {
  replication: Buffer.from('GMQR'),
  client: Buffer.from('GMQC'),
  native: Buffer.from('GMQN'),
}

/** The cluster name and secret that both ends of a connection must share. */
export interface SharedSecret {
  /** Name of the cluster. A broker of another cluster is refused even if it has the same secret. */
  readonly cluster: string
  readonly secret: string
}

/**
 * Both ends prove that they know the secret, without sending it. The opener sends its proof first, so that an
 * unauthenticated peer learns nothing from the acceptor.
 *
 *     both:     "GMQR" | u8 version | 32 random bytes; "GMQC" or "GMQN" from an opener that forwards a client
 *     opener:   HMAC-SHA-256(secret, "opener" | cluster | opener's random | acceptor's random); "client-opener" from one that forwards a client
 *     acceptor: the same with "acceptor" or "client-acceptor"; with "GMQN", "native" stands for "client"
 *
 * @param purpose  the opener's purpose; an acceptor gets it from the opener
 * @returns the purpose. The bytes after the handshake stay in the socket
 * @throws Error  the other end does not know the secret, is not a broker, or did not answer in time
 */
export async function shakeHands(
  socket: Socket,
  side: 'opener' | 'acceptor',
  shared: SharedSecret,
  timeoutMs: number,
  purpose: LinkPurpose = 'replication',
): Promise<LinkPurpose> {
  const untilMs = performance.now() + timeoutMs
  const take = async (count: number): Promise<Buffer> => {
    const taken = await readFirstBytes(socket, Math.max(0, untilMs - performance.now()), (bytes) =>
      bytes.byteLength < count ? undefined : bytes.subarray(0, count),
    )
    if (taken === 'late') throw new Error('the other broker did not answer in time')
    if (taken === 'ended') throw new Error('the other end closed before it had proved the secret')
    return taken
  }
  try {
    const mine = randomBytes(NONCE_BYTES)
    socket.write(Buffer.concat([MAGICS[side === 'opener' ? purpose : 'replication'], Buffer.of(VERSION), mine]))
    const hello = await take(HELLO_BYTES)
    const announced = purposeOf(hello.subarray(0, MAGIC_BYTES))
    if (announced === undefined) throw new Error('the other end is not a broker')
    if (hello[MAGIC_BYTES] !== VERSION)
      throw new Error(`the other broker speaks version ${hello[MAGIC_BYTES]} of replication, this one ${VERSION}`)
    const agreed = side === 'opener' ? purpose : announced
    const theirs = hello.subarray(MAGIC_BYTES + 1)
    const nonces = side === 'opener' ? [mine, theirs] : [theirs, mine]
    const label = (end: string) => (agreed === 'replication' ? end : `${agreed}-${end}`)
    const proofBy = (end: string) => proof(label(end), shared.cluster, shared.secret, nonces)
    if (side === 'opener') socket.write(proofBy('opener'))
    const expected = proofBy(side === 'opener' ? 'acceptor' : 'opener')
    if (!timingSafeEqual(await take(PROOF_BYTES), expected)) throw new Error(OTHER_SECRET)
    if (side === 'acceptor') socket.write(proofBy('acceptor'))
    return agreed
  } catch (error) {
    socket.destroy()
    throw error
  }
}

function purposeOf(magic: Buffer): LinkPurpose | undefined {
  return (Object.keys(MAGICS) as LinkPurpose[]).find((purpose) => MAGICS[purpose].equals(magic))
}

function proof(side: string, cluster: string, secret: string, nonces: readonly Buffer[]): Buffer {
  const hmac = createHmac('sha256', secret).update(`${side}\0${cluster}\0`)
  for (const nonce of nonces) hmac.update(nonce)
  return hmac.digest()
}
