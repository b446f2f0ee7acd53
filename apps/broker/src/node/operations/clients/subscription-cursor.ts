import { refuse } from '@gomq/api'
import { decodeUtf8 } from '@gomq/protocol'

/** A position in the list of subscriptions. */
export interface SubscriptionCursor {
  readonly clientId: string
  readonly name: string
}

/**
 * Encodes the position as opaque text for a query. `clientId` is a session key, which may include a user. The text is
 * `<user> NUL <client id> NUL <name>` in base64url; the user may be empty.
 */
export function encodeCursor({ clientId, name }: SubscriptionCursor): string {
  const key = clientId.includes('\0') ? clientId : `\0${clientId}`
  return Buffer.from(`${key}\0${name}`).toString('base64url')
}

/** @throws GomqError INVALID_ARGUMENT  the text was not made by {@link encodeCursor} */
export function decodeCursor(cursor: string): SubscriptionCursor {
  const bytes = Uint8Array.from(Buffer.from(cursor, 'base64url'))
  if (Buffer.from(bytes).toString('base64url') !== cursor || !bytes.includes(0))
    return refuse('after is not a position in this list; pass the value of next from the previous page')
  try {
    const text = decodeUtf8(bytes)
    const end = text.indexOf('\0', text.indexOf('\0') + 1)
    if (end > 0) return { clientId: text.slice(text.startsWith('\0') ? 1 : 0, end), name: text.slice(end + 1) }
  } catch {
    // The error is thrown below.
  }
  return refuse('after is not a position in this list; pass the value of next from the previous page')
}
