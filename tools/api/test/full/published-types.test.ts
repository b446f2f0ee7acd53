import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'
import { entryPointsOf, packagesOfCheckout } from '../../src/entry-points.js'

const root = fileURLToPath(new URL('../../../..', import.meta.url))

const PROGRAM = `
import { type GomqClient, jobKind, type Queue, type QueueJob, type Worker } from '@gomq/client'
import type { Outbox } from '@gomq/postgres'
declare const mq: GomqClient, job: QueueJob, outbox: Outbox, anything: any
job.settleForProgram // refused
const typed = mq.queue<string, number>('q')
typed satisfies Queue
let worker = typed.work(() => 1)
worker satisfies Worker
worker = mq.worker<string>('t', { group: 'g' }, () => 1)
mq.queue<Record<string, any>>('q', anything).add({})
const mail = mq.queue('mail', { kinds: { a: jobKind<string, string>(), b: jobKind<number>() } })
mail.add(1, { kind: 'c' }) // refused
mail.add(1) // refused
mail.add(1, { kind: 'a' }) // refused
mail.addAll([{ value: 1, kind: 'a' }]) // refused
mail.schedule('s', { everyMs: 1000 }, 1, { kind: 'a' }) // refused
mq.transaction().add(mail, 1, { kind: 'a' }) // refused
mail.work({ a: ({ value }) => value, b: () => 1 })
mail.work({ a: ({ value }) => value }) // refused
mail.work({ a: () => 1, b: () => 1 }) // refused
mail.add(1, { kind: 'b' }).then((added) => added.update({ value: 2 }))
mail.add(1, { kind: 'b' }).then((added) => added.update({ value: 'two' })) // refused
mail.counts({ kind: 'c' }) // refused
mail.page({ kind: 'c' }) // refused
mail.retry({ kind: 'c' }) // refused
outbox.add(anything, mail, 1, { kind: 'b' })
outbox.add(anything, mail, 1, { kind: 'a' }) // refused
outbox.addAll(anything, mail, [{ value: 1, kind: 'b' }])
outbox.addAll(anything, mail, [{ value: 1, kind: 'a' }]) // refused
outbox.addAll(anything, typed, [{ value: 'text', delayMs: 1 }])
outbox.addAll(anything, typed, [{ value: 1 }]) // refused
`

test('the published types hide internal members and check kinds, for import and for require', () => {
  const cwd = mkdtempSync(join(tmpdir(), 'gomq-published-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  mkdirSync(join(cwd, 'node_modules'))
  symlinkSync(join(root, 'node_modules/@types'), join(cwd, 'node_modules/@types'), 'junction')
  symlinkSync(join(root, 'packages'), join(cwd, 'node_modules/@gomq'), 'junction')
  const files = ['app.mts', 'app.cts']
  for (const file of files) writeFileSync(join(cwd, file), PROGRAM)
  const compilerOptions = { strict: true, noEmit: true, module: 'nodenext', lib: ['esnext'], types: ['node'] }
  writeFileSync(join(cwd, 'tsconfig.json'), JSON.stringify({ compilerOptions, files }))
  const tsc = join(root, 'node_modules/typescript/bin/tsc')
  const { stdout } = spawnSync(process.execPath, [tsc], { cwd, encoding: 'utf8' })
  const refused = PROGRAM.split('\n').flatMap((line, i) => (line.endsWith('// refused') ? i + 1 : []))
  const places = files.flatMap((file) => refused.map((line) => `${file}(${line}`))
  expect(new Set(stdout.match(/^\S[^,]*/gm)), stdout).toEqual(new Set(places))
})

test('no published type needs one that is hidden as internal', () => {
  const cwd = mkdtempSync(join(tmpdir(), 'gomq-published-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  const files = [...entryPointsOf(packagesOfCheckout(root)).values()]
  const types = { types: ['node'], typeRoots: [join(root, 'node_modules/@types')] }
  const compilerOptions = { strict: true, noEmit: true, module: 'nodenext', lib: ['esnext'], ...types }
  writeFileSync(join(cwd, 'tsconfig.json'), JSON.stringify({ compilerOptions, files }))
  const tsc = join(root, 'node_modules/typescript/bin/tsc')
  const { stdout, stderr } = spawnSync(process.execPath, [tsc], { cwd, encoding: 'utf8' })
  // The types of libraries may need other options, and only an installed package can import `gomq` by its name.
  expect([
    stderr,
    ...(stdout.match(/^\S.*/gm) ?? []).filter((line) => !/node_modules\/|find module 'gomq'/.test(line)),
  ]).toEqual([''])
})
