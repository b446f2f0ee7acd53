import process from 'node:process'
import { setImmediate } from '@gomq/protocol/node'

/** Marks the errors and the listener, alike for all copies of this package in a process. */
const MARK = Symbol.for('gomq.stoppedBranch')

/**
 * Keeps an error that stops a run from ending the process. It rejects each branch of the handler, and in
 * `await first; await second` nothing ever awaits the second. That promise is the program's own, so only a listener
 * of the process can reach it.
 */
export function allowUnhandled(stop: Error): void {
  Object.defineProperty(stop, MARK, { value: true })
  listen()
}

function listen(): void {
  if (!process.listeners('unhandledRejection').some(isMarked)) process.on('unhandledRejection', listener)
}

/** Any other rejection is raised again without this listener, so that Node.js treats it as it would have. */
function listener(reason: unknown): void {
  if (isMarked(reason) || process.listenerCount('unhandledRejection') > 1) return
  process.off('unhandledRejection', listener)
  void Promise.reject(reason)
  setImmediate(listen)
}
Object.defineProperty(listener, MARK, { value: true })

function isMarked(value: unknown): boolean {
  return MARK in Object(value)
}
