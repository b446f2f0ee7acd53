import { expect } from 'vitest'
import { endings } from '../../support/scenarios/loads.js'
import { program } from '../../support/scenarios/program.js'
import { runPython } from '../../support/scenarios/python.js'

program('a task runs once for each call, also in a group and in a chord', async (stage) => {
  const { worker, caller } = await runPython(stage, {
    tasks: `
      @shop.task
      def add(x, y):
          print(x)
          return x + y

      @shop.task(takes_job=True)
      def total(job):
          return sum(part.result for part in job.results())`,
    caller: `
      print(add.enqueue(7, y=2).result())
      group = shop.add_all([add.prepare(i, i) for i in range(3)])
      print(total.using(after=group).enqueue().result())`,
  })
  expect(caller).toEqual(['9', '6'])
  expect(worker).toEqual(['7', '0', '1', '2'])
})

program('a task that raises, and then asks for a retry with a countdown, charges once', async (stage) => {
  const { worker, caller } = await runPython(stage, {
    tasks: `
      from decimal import Decimal

      @shop.task(takes_job=True)
      def charge(job, amount: Decimal) -> Decimal | None:
          if job.attempt == 1: raise ConnectionError('the bank is away')
          if job.attempt == 2: return job.nack(delay_ms=50)
          print('charged', amount)
          return amount`,
    caller: `print(repr(charge.enqueue(Decimal('9.90')).result()))`,
  })
  expect(worker).toEqual(['charged 9.90'])
  expect(caller).toEqual(["Decimal('9.90')"])
})

program('a task with a countdown runs, and one that is revoked during its countdown does not', async (stage) => {
  const { worker } = await runPython(stage, {
    tasks: `
      @shop.task
      def remind(name): print(name)`,
    caller: `
      revoked = remind.using(delay_ms=3_600_000).enqueue('ann')
      remind.using(delay_ms=50).enqueue('bob').result()
      remind.job(revoked.id).cancel()`,
  })
  expect(await endings(stage.queue('shop'))).toEqual({ done: 1, dead: 0 })
  expect(worker).toEqual(['bob'])
})

program('the callback of a chord does not run after a part has failed, and its caller learns that', async (stage) => {
  const { worker, caller } = await runPython(stage, {
    tasks: `
      @shop.task(max_attempts=1)
      def pay(): raise ValueError('the card is refused')

      @shop.task
      def ship(): print('shipped')`,
    caller: `
      try: ship.using(after=[pay.enqueue()]).enqueue().result()
      except gomq.GomqError as error: print(error.code)`,
  })
  expect(caller).toEqual(['JOB_DEAD'])
  expect(worker).toEqual([])
})

program('a Python handler that returns the object of a library is done', async (stage) => {
  const { worker } = await runPython(stage, {
    tasks: `
        class Response: pass

        def notify(job):
            print('sent')
            return Response()`,
    work: 'shop.work(notify)',
    caller: `
        import time
        job = shop.add({'order': 7})
        while job.status().state not in ('done', 'dead'): time.sleep(0.05)`,
  })
  expect(worker).toEqual(['sent'])
  expect(await endings(stage.queue('shop'))).toEqual({ done: 1, dead: 0 })
})

program('a Decimal for a task without annotations arrives as one, or is refused', async (stage) => {
  const { caller } = await runPython(stage, {
    tasks: `
        @shop.task
        def total(price, count): return str(price * count)`,
    caller: `
        from decimal import Decimal
        try: job = total.enqueue(Decimal(25), 2)
        except (TypeError, ValueError): print('refused')
        else: print(job.result())`,
  })
  expect(caller[0]).toBeOneOf(['50', 'refused'])
})

program('a schedule of Celery beat with a timedelta of an hour runs every hour', async (stage) => {
  await runPython(stage, {
    tasks: `
        @shop.task
        def clean(): pass`,
    caller: `
        from datetime import timedelta
        clean.schedule('hourly', {'every_ms': timedelta(hours=1)})`,
  })
  const [schedule] = await stage.queue('shop').schedules.list()
  expect(schedule?.settings.everyMs).toBe(3_600_000)
})
