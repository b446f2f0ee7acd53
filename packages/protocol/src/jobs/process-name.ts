/** Longest name of a host, as in DNS. */
export const HOST_LENGTH_MAX = 253

/** Longest {@link processName}. */
export const PROCESS_NAME_LENGTH_MAX = 270

/** Where a worker runs. A field is missing if the worker has not sent it, or you may not know the worker. */
export interface WorkerProcess {
  /** The name of its machine or container, or else its address. */
  readonly host?: string
  /** The id of its process there. */
  readonly pid?: number
}

/** How packets and records name the process of a worker: `4211@web-7`, or `@web-7` without a process id. */
export function processName(host: string, pid: number | undefined): string {
  return `${pid ?? ''}@${host.slice(0, HOST_LENGTH_MAX)}`
}

/** The reverse of {@link processName}. Other text has no parts. */
export function partsOfProcess(name: string | null | undefined): WorkerProcess {
  const [, pid, host] = /^(\d{0,10})@(.+)$/s.exec(name ?? '') ?? []
  return { ...(host && { host }), ...(pid && { pid: Number(pid) }) }
}

/** Such as `mailer on web-7, pid 4211`. A client id that the broker has made up is left out if the host is known. */
export function workerText(clientId: string, { host, pid }: WorkerProcess): string {
  if (host === undefined) return clientId
  const name = /^(auto-\w+-\d+|http)$/.test(clientId) ? '' : `${clientId} on `
  return `${name}${host}${pid === undefined ? '' : `, pid ${pid}`}`
}
