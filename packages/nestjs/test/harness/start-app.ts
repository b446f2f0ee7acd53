import { startTestBroker, type TestBroker } from '@gomq/broker/testing'
import type { GomqClient } from '@gomq/client'
import type { ConsoleLogger, Provider, Type } from '@nestjs/common'
import { Test, type TestingModule } from '@nestjs/testing'
import { onTestFinished } from 'vitest'
import { GomqModule } from '../../src/gomq-module.js'
import type { GomqModuleExtras, GomqModuleOptions } from '../../src/module-options.js'
import { GomqTestingModule } from '../../src/testing/gomq-testing-module.js'

/** The lines that the application has logged. */
export const logged: string[] = []

const write = (text: unknown) => void logged.push(String(text))
/** A logger that keeps Nest's warnings and errors. */
export const logger = { log: () => {}, warn: write, error: write } as unknown as ConsoleLogger

/** Group options for handlers that fail: the second attempt follows at once. */
export const again = { from: 'earliest', retry: { delaysMs: [0] }, maxAttempts: 3 } as const

/** Compiles an application with these providers and a test broker. Both are closed when the test ends. */
export async function compileApp(
  providers: Provider[],
  options: Partial<GomqModuleOptions & GomqModuleExtras> = {},
  controllers: (new () => object)[] = [],
  imports: Type[] = [],
): Promise<TestingModule> {
  logged.length = 0
  const gomq = GomqModule.forRoot({ url: 'gomq://127.0.0.1:1', ...options })
  const app = await Test.createTestingModule({ imports: [gomq, GomqTestingModule, ...imports], providers, controllers })
    .setLogger(logger)
    .compile()
  // The test may have closed the application, or its start may have failed.
  onTestFinished(() => app.close().catch(() => {}))
  return app
}

/** Compiles the application as {@link compileApp} does, and starts it. */
export async function startApp(...args: Parameters<typeof compileApp>): Promise<TestingModule> {
  return (await compileApp(...args)).init()
}

/** Starts a broker that several applications share. */
export async function sharedBroker(): Promise<TestBroker> {
  const broker = await startTestBroker()
  onTestFinished(() => broker.stop())
  return broker
}

/**
 * Loads the broker's HTTP server, for tests that call `admin()`. A test broker loads it only for the first such call,
 * and from source Vitest may need longer to transform it than the client waits for an answer.
 */
export async function loadHttpServer(): Promise<void> {
  await (await startTestBroker({ http: true })).stop()
}

/** The next dead letter of a group. */
export async function deadLetter(mq: GomqClient, group: string): Promise<Record<string, unknown>> {
  const letters = await mq.subscribe(`dead/${group}`, { from: 'earliest' })
  const { value } = await letters.next()
  return { ...value!.headers, value: value!.value }
}
