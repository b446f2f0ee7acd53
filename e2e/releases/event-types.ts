// How strict programs of the releases use the types of events and options. This file is compiled, not run.
import type { ClientEvents, GomqClient, Worker, WorkerEvents } from '@gomq/client'
import { expectTypeOf } from 'vitest'

// 0.1.0
export class Logger implements ClientEvents {
  connected(): void {}
  disconnected(): void {}
  reconnecting(): void {}
  lag(): void {}
  missed(): void {}
}

// 0.2.0
export function toClient<E extends keyof ClientEvents>(mq: GomqClient, event: E, listener: ClientEvents[E]): void {
  mq.on(event, listener)
}
export function toWorker<E extends keyof WorkerEvents>(worker: Worker, event: E, listener: WorkerEvents[E]): void {
  worker.on(event, listener)
  worker.on('failed', ({ error }) => [(error as { code: string }).code, error as string])
}
export function rangesOf(info: Parameters<ClientEvents['stalled']>[0], events: ClientEvents): number {
  events.stalled?.(info)
  return info.unackedRanges
}

// 0.3.0
export function toAny<E extends keyof ClientEvents>(
  mq: GomqClient,
  event: E,
  listener: Required<ClientEvents>[E],
): void {
  mq.on(event, listener)
}
export function watch(worker: Worker, completed: NonNullable<WorkerEvents['completed']>): void {
  worker.on('completed', completed)
  worker.on('dead', ({ error }): Error => error)
  worker.on('lost', (info) => expectTypeOf(info).not.toHaveProperty('result'))
}
export function withOwnFields(
  mq: GomqClient,
  config: { group: string; rate: number; tenants: string[]; batch: 10 },
): void {
  mq.worker<number>('a', config, ({ value }) => value.toFixed())
  void mq.subscribe('a', config).then(({ settings }) => settings)
}
