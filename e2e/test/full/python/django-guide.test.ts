import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { missing } from '@gomq/test-support/node'
import { expect, test } from 'vitest'
import { manager } from '../../support/django/django-project.js'
import { blocksOf } from '../../support/installing/doc-blocks.js'
import { readPage } from '../../support/installing/doc-pages.js'
import { sharedBroker } from '../../support/processes/shared-broker.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const broker = sharedBroker()

test("the guide's settings and command run its Django task", async ({ skip }) => {
  skip(missing('django') !== undefined, missing('django'))
  const [section] = /^## Django$.*?(?=^## )/ms.exec(readPage('docs/guides/python.md'))!
  const [settings, tasks] = blocksOf(section.replace('http://127.0.0.1:8000', broker.httpUrl))
  const folder = temporaryDirectory()
  mkdirSync(join(folder, 'shop'))
  copyFileSync(new URL('../../support/django/manage.py', import.meta.url), join(folder, 'manage.py'))
  writeFileSync(join(folder, 'settings.py'), settings!.text)
  writeFileSync(join(folder, 'shop/tasks.py'), tasks!.text)
  const manage = manager('django', { folder, brokerUrl: broker.httpUrl })
  const worker = manage(.../`python manage\.py (.*?)`/.exec(section)![1]!.split(' '))
  const producer = manage('shell', '-c', `from shop.tasks import *\n${/`(\w+\.enqueue.*?)`/.exec(section)![1]}`)
  expect(await producer.exitCode, producer.stderr).toBe(0)
  await expect.poll(() => worker.stdout).toContain('billing order 7')
})
