import type { SqsRequest } from '../wire/protocol.js'

/** URLs and ARNs must name an account. Requests may name any. */
export const ACCOUNT = '000000000000'

/** Whether a queue of GoMQ can be the last part of a URL and of an ARN. */
export function isServed(name: string): boolean {
  return /^[\w.-]{1,200}$/.test(name)
}

/** The name decides the type of a queue, also if Node.js has made it. */
export function isFifo(name: string): boolean {
  return name.endsWith('.fifo')
}

/** The URL of a queue at the address that the client has used. */
export function urlOf({ scheme, host }: SqsRequest, name: string): string {
  return `${scheme}://${host}/${ACCOUNT}/${name}`
}

/** The queue that a URL or a path names. */
export function nameInUrl(url: string): string {
  return url.slice(url.lastIndexOf('/') + 1)
}

/** The ARN of a queue. */
export function arnOf(name: string): string {
  return `arn:aws:sqs:us-east-1:${ACCOUNT}:${name}`
}
