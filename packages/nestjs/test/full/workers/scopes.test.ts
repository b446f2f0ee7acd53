import { GomqClient, type GroupMessage } from '@gomq/client'
import { Inject, Injectable, Module, type Provider, Scope, UseGuards } from '@nestjs/common'
import { APP_GUARD, APP_PIPE, REQUEST } from '@nestjs/core'
import { describe, expect, test } from 'vitest'
import { GomqWorker } from '../../../src/workers/decorators.js'
import { deadLetter, logged, startApp } from '../../harness/start-app.js'

const SCOPES = [
  ['default', Scope.DEFAULT],
  ['request', Scope.REQUEST],
  ['transient', Scope.TRANSIENT],
] as const

describe.each(SCOPES)('guards with %s scope', (_, guardScope) => {
  test.each(SCOPES.flatMap(([name, scope]) => [['class', name, scope] as const, ['factory', name, scope] as const]))(
    'run for a %s with %s scope',
    async (kind, _name, scope) => {
      const seen: string[] = []
      const guard = (name: string) => {
        @Injectable({ scope: guardScope })
        class Guard {
          @Inject('REFUSED') refused!: string
          readonly name = name
          canActivate(context: { getArgByIndex(index: number): unknown }) {
            seen.push(`${this.name} ${this.refused}`)
            return context.getArgByIndex(0) !== this.name
          }
        }
        return Guard
      }
      @Injectable({ scope })
      class Orders {
        readonly made = 'made'
        @GomqWorker('orders', { group: 'orders', maxAttempts: 1 })
        @UseGuards(guard('own'))
        take() {
          seen.push(this.made)
        }
      }
      const app = await startApp([
        kind === 'class' ? Orders : { provide: Orders, scope, useFactory: () => new Orders() },
        { provide: 'REFUSED', useValue: 'x' },
        { provide: APP_GUARD, useClass: guard('global'), scope: guardScope },
      ])
      const mq = app.get(GomqClient)
      await mq.publish('orders', 'passes')
      await expect.poll(() => seen).toEqual(['own x', 'made'])
      await mq.publish('orders', 'own')
      expect(await deadLetter(mq, 'orders')).toMatchObject({ value: 'own' })
      expect(seen.slice(2)).toEqual(['own x'])
    },
  )
})

test('a singleton stays one beside a global pipe that injects the message', async () => {
  const seen: unknown[] = []
  @Injectable({ scope: Scope.REQUEST })
  class Pipe {
    @Inject(REQUEST) message!: GroupMessage
    transform(_: unknown, { type }: { type: string }) {
      return type === 'body' && seen.push(this.message.value)
    }
  }
  @Injectable()
  class Orders {
    count = 0
    @GomqWorker('orders', { group: 'orders' })
    take(_value: unknown) {
      this.count++
    }
  }
  const app = await startApp([Orders, { provide: APP_PIPE, useClass: Pipe }])
  await app.get(GomqClient).publishAll('orders', [1, 2])
  await expect.poll(() => app.get(Orders).count).toBe(2)
  expect(seen).toEqual([1, 2])
})

test('two providers under one token each get their own messages', async () => {
  const seen: string[] = []
  const moduleOf = (name: string) => {
    @Injectable({ scope: Scope.REQUEST })
    class Handler {
      @GomqWorker(name, { group: name })
      take(value: string) {
        seen.push(`${name} ${value}`)
      }
    }
    @Module({ providers: [{ provide: 'HANDLER', useClass: Handler }] })
    class Feature {}
    return Feature
  }
  const mq = (await startApp([], {}, [], [moduleOf('a'), moduleOf('b')])).get(GomqClient)
  await Promise.all([mq.publish('a', 'a'), mq.publish('b', 'b')])
  await expect.poll(() => seen.toSorted()).toEqual(['a a', 'b b'])
})

test('a scoped factory whose token does not tell its class gets a warning', async () => {
  class Unknown {
    @GomqWorker('orders', { group: 'orders' })
    take() {}
  }
  const factory: Provider = { provide: 'ORDERS', scope: Scope.REQUEST, useFactory: () => new Unknown() }
  await startApp([factory])
  expect(logged.join()).toMatch(/Unknown do not run.*factory of ORDERS/)
})
