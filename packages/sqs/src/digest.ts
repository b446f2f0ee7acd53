import { hash } from 'node:crypto'

/** The MD5 in hex, by which SDKs check bodies and attributes. */
export function md5(data: string | Uint8Array): string {
  return hash('md5', data)
}

/** The SHA-256 in hex. */
export function sha256(text: string): string {
  return hash('sha256', text)
}
