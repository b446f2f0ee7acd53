import { md5 } from '../digest.js'

/** A job's id in the form of a UUID, which some frameworks demand. An id that does not fit is hashed. */
export function messageIdOf(jobId: string): string {
  const hex = /^[\da-f]{24}$/.test(jobId) ? jobId : md5(jobId)
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-${hex.slice(12, 16)}-${hex.slice(16, 20)}-${hex.slice(20).padEnd(12, '0')}`
}
