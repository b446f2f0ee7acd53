/** First bytes of requests and answers of HTTP/1 and HTTP/2. */
const HTTP = /^(HTTP|GET |HEAD|POST|PUT |PATC|DELE|OPTI|CONN|TRAC|PRI )/

/**
 * Guesses which other protocol a peer uses, from the first bytes that it sent. Used for error messages. Returns
 * undefined for an unknown protocol.
 */
export function foreignProtocol(start: Uint8Array): 'HTTP' | 'TLS' | 'MQTT' | undefined {
  const text = String.fromCharCode(...start.subarray(0, 8))
  if (HTTP.test(text)) return 'HTTP'
  // A TLS record of version 3: an alert or a handshake.
  if ((start[0] === 0x15 || start[0] === 0x16) && start[1] === 3) return 'TLS'
  return start[0] === 0x10 && text.slice(4) === 'MQTT' ? 'MQTT' : undefined
}
