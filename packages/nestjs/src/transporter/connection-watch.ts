import type { ClientEvents, GomqClient } from '@gomq/client'
import { Logger } from '@nestjs/common'
import { distinctUntilChanged, EMPTY, map, merge, Observable, of, ReplaySubject, startWith, switchMap } from 'rxjs'

/** The values of `status`, for the server and the proxy. */
export type GomqStatus = 'connected' | 'disconnected' | 'reconnecting' | 'closed'

const CHANGES = ['connected', 'disconnected', 'reconnecting'] as const

/** `status` and `on` of a server or proxy, which may be used before it has a client, and after it has closed. */
export class ConnectionWatch {
  /** Undefined after the close. */
  readonly #clients = new ReplaySubject<GomqClient | undefined>(1)

  readonly status: Observable<GomqStatus> = this.#clients.pipe(
    switchMap((client) => (client === undefined ? of('closed' as const) : statusOf(client))),
    distinctUntilChanged(),
  )

  handleOpen(client: GomqClient): void {
    this.#clients.next(client)
  }

  handleClosed(): void {
    this.#clients.next(undefined)
  }

  /** Listens to an event of the client. A listener of `connected` is also notified of the connection that exists. */
  on(event: string, listener: (info: never) => void): void {
    this.#clients.pipe(switchMap((client) => (client === undefined ? EMPTY : eventsOf(client, event)))).subscribe({
      next: (info) => listener(info as never),
      error: (error: Error) => new Logger('GomqClient').warn(`a listener is never called: ${error.message}`),
    })
  }
}

function statusOf(client: GomqClient): Observable<GomqStatus> {
  const changes = merge(...CHANGES.map((event) => eventsOf(client, event).pipe(map(() => event))))
  return client.isConnected ? changes : changes.pipe(startWith('disconnected' as const))
}

function eventsOf(client: GomqClient, event: string): Observable<unknown> {
  return new Observable((subscriber) => {
    if (event === 'connected' && client.isConnected)
      subscriber.next({ clientId: client.clientId, brokerId: client.broker?.id })
    return client.on(event as keyof ClientEvents, (info: unknown) => subscriber.next(info))
  })
}
