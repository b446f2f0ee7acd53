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
  if (!process.listeners('unhandledRejection').some(isMarked)) process.prependListener('unhandledRejection', listener)
}

/**
 * Any other rejection is treated as it would be without this listener. Node.js then acts only if it is raised again,
 * and a test runner only if it has the only listener.
 */
function listener(reason: unknown): void {
  if (isMarked(reason)) return
  process.off('unhandledRejection', listener)
  if (process.listenerCount('unhandledRejection') === 0) void Promise.reject(reason)
  setImmediate(listen)
}
Object.defineProperty(listener, MARK, { value: true })

function isMarked(value: unknown): boolean {
  return MARK in Object(value)
}
