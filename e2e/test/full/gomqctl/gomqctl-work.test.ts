import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { connect, type GomqClient, type Group } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, onTestFinished, test } from 'vitest'
import { GomqctlProcess, gomqctl, gomqctlProcess } from '../../support/clients/gomqctl.js'
import { sharedBroker } from '../../support/processes/shared-broker.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const broker = sharedBroker()
let groups = 0

interface Shop {
  readonly mq: GomqClient
  /** The name of the group, and its topic. */
  readonly name: string
  readonly group: Group
  readonly cwd: string
  /** Starts `gomqctl work` with a script of the shell. */
  work(script: string, ...options: string[]): GomqctlProcess
}

async function openShop(settings: object = {}): Promise<Shop> {
  const [mq, name, cwd] = [await connect(broker.url), `g${++groups}`, temporaryDirectory()]
  onTestFinished(() => mq.close())
  await admin(mq).groups.set(name, { filters: [name], retry: { delaysMs: [0] }, ...settings })
  const work: Shop['work'] = (script, ...options) => {
    const args = ['work', '--group', name, ...options, '--', 'sh', '-c', script]
    const running = new GomqctlProcess(broker, args, { cwd, env: { GOMQ_MESSAGE_KEY: 'inherited' } })
    onTestFinished(() => running[Symbol.dispose]())
    return running
  }
  return { mq, name, group: mq.group(name), cwd, work }
}

/** Whether a process runs. One that has ended may stay a zombie if nothing adopts it. */
function isRunning(pid: string): boolean {
  try {
    return !/\) Z /.test(readFileSync(`/proc/${pid.trim()}/stat`, 'utf8'))
  } catch {
    return false
  }
}

test('the program gets the value as it is, and the rest in variables that no shell has read', async () => {
  const { mq, name, cwd, work } = await openShop()
  await mq.publish(name, '$(touch hacked)', { key: '`touch hacked`' })
  await mq.publish(name, { id: 7 }, { key: 'a\0b' })
  await mq.publish(name, Uint8Array.of(0, 0xff, 0x0a))
  const script =
    'echo "$GOMQ_MESSAGE_TOPIC $GOMQ_MESSAGE_ATTEMPT [$GOMQ_MESSAGE_KEY] [$GOMQ_MESSAGE_KEY_BASE64] $(base64)"'
  const { code, stdout } = await work(script, '-n', '3').finished
  expect([code, ...stdout.split('\n')]).toEqual([
    0,
    `${name} 1 [\`touch hacked\`] [${btoa('`touch hacked`')}] ${btoa('$(touch hacked)')}`,
    `${name} 1 [] [${btoa('a\0b')}] ${btoa('{"id":7}')}`,
    `${name} 1 [] [] AP8K`,
    '',
  ])
  expect(existsSync(join(cwd, 'hacked'))).toBe(false)
  expect(await admin(mq).groups.get(name)).toMatchObject({ lag: 0, inWork: 0 })
})

test('another exit code fails the attempt, with the end of standard error as the cause', async () => {
  const { mq, name, work } = await openShop({ maxAttempts: 2 })
  const dead = await mq.subscribe(`dead/${name}`)
  // The program does not read this.
  await mq.publish(name, 'x'.repeat(1_000_000))
  const running = work('yes é | head -c 3000000 >&2; echo "failed in $GOMQ_MESSAGE_ATTEMPT" >&2; exit 3', '-n', '2')
  const cause = (await dead.next()).value!.headers!['dead-cause']
  expect(cause).toMatch(/^exit code 3: [é\n]{500,}failed in 2$/)
  expect((await running.finished).stderr).toContain('failed in 1\n')
})

test('the output of a job is its result, and too much of it is none', async () => {
  const { name, group, work } = await openShop()
  const add = (script: string) => group.add(name, script)
  const scripts = ['echo $GOMQ_JOB_ID', "printf '\\377'", 'true', 'head -c 2000000000 /dev/zero']
  const [text, bytes, none, flood] = await Promise.all(scripts.map(add))
  await work('exec sh', '-n', '4').finished
  expect([await text!.result(), [...((await bytes!.result()) as Uint8Array)]]).toEqual([text!.id, [0xff]])
  expect(await none!.result()).toBeUndefined()
  await expect(flood!.result()).rejects.toMatchObject({ code: 'MESSAGE_TOO_LARGE' })
  const [json, broken] = await Promise.all([`echo '{"n": 1}'`, 'echo {'].map(add))
  await work('exec sh', '-n', '2', '--json-result').finished
  expect(await json!.result()).toEqual({ n: 1 })
  await expect(broken!.result()).rejects.toMatchObject({
    code: 'INVALID_ARGUMENT',
    message: expect.stringMatching(/is done, but has no result: .*the output/),
  })
  expect((await gomqctl(broker, ['jobs', 'show', broken!.id])).stdout).toMatch(/result not stored: .*the output/)
  expect(await gomqctl(broker, ['jobs', 'wait', broken!.id])).toMatchObject({
    stdout: '',
    stderr: expect.stringContaining('is done, but has no result'),
  })
})

test('programs run side by side, and keep their messages beyond ackTimeoutMs and over a restart of the broker', async () => {
  const { name, group, cwd, work } = await openShop({ ackTimeoutMs: 2_000 })
  const jobs = await Promise.all(['a', 'b'].map((value) => group.add(name, value)))
  const script = 'echo begun >&2; until [ -e go ]; do sleep 0.05; done; echo $GOMQ_MESSAGE_ATTEMPT'
  const running = work(script, '--concurrency', '3')
  await running.printed(({ stderr }) => stderr === 'begun\nbegun\n')
  await new Promise((resolve) => setTimeout(resolve, 2_500))
  await broker.stop()
  writeFileSync(join(cwd, 'go'), '')
  await broker.restart()
  expect(await Promise.all(jobs.map((job) => job.result()))).toEqual(['1', '1'])
  expect(running.stderr.match(/begun/g)).toHaveLength(2)
})

test('a cancelled job stops its program with its children, also if they ignore SIGTERM', async () => {
  const { name, group, work } = await openShop()
  const job = await group.add(name, 'x')
  const running = work('trap "" TERM; sleep 600 & echo $! >&2; wait', '-n', '1')
  await running.printed(({ stderr }) => stderr.endsWith('\n'))
  const child = running.stderr
  await job.cancel()
  expect((await running.finished).stderr).toContain('is cancelled')
  await expect.poll(() => isRunning(child)).toBe(false)
})

test('children that a program leaves behind do not hold up its message, and are ended', async () => {
  const { name, group, work } = await openShop()
  const job = await group.add(name, 'x')
  work('sleep 600 & echo $!')
  const child = (await job.result()) as string
  await expect.poll(() => isRunning(child)).toBe(false)
})

test('a program that runs for too long fails its attempt, whatever its exit code is', async () => {
  const { name, group, work } = await openShop({ maxAttempts: 1 })
  const job = await group.add(name, 'x')
  work('trap "exit 0" TERM; sleep 600 & wait', '--timeout', '300ms')
  await expect(job.result()).rejects.toThrow('not done within 300ms')
})

test('a group keeps its topics, and the options of a program are its own also without --', async () => {
  const { mq, name, work } = await openShop({ maxAttempts: 1 })
  const filters = [name, `${name}-more`]
  await admin(mq).groups.set(name, { filters })
  await mq.publish(filters[1]!, 'more')
  expect((await work('cat', '-t', name).finished).stderr).toContain(`also has ${filters[1]}, which --topic would drop`)
  const args = ['work', '--group', name, '-n', '1', 'sh', '-c', 'cat']
  expect(await gomqctlProcess(broker, args, { env: { GOMQ_TOPIC: 'hello' } })).toMatchObject({ stdout: 'more' })
  expect(await admin(mq).groups.get(name)).toMatchObject({ filters })
})

test('when nobody reads its output any more, the worker ends and costs no attempt', async () => {
  const { mq, name, work } = await openShop()
  await mq.publish(name, 'x')
  const running = work('yes')
  await running.printed(({ stdout }) => stdout !== '')
  running.closeOutput()
  expect((await running.finished).code).toBe(0)
  expect((await (await mq.subscribe(name, { group: name })).next()).value).toMatchObject({ attempt: 1 })
})

test('with one attempt, a message whose output nobody reads becomes a dead letter', async () => {
  const { mq, name, work } = await openShop({ maxAttempts: 1 })
  await mq.publish(name, 'x')
  const running = work('yes')
  await running.printed(({ stdout }) => stdout !== '')
  running.closeOutput()
  await running.finished
  expect(await admin(mq).groups.get(name)).toMatchObject({ dead: 1 })
})

test('a signal is passed on: a program that finishes counts, and the attempt of one that it ends does not', async () => {
  const { mq, name, group, work } = await openShop()
  const waits = 'echo begun >&2; while :; do sleep 0.05; done'
  const finishing = await group.add(name, `trap "echo hangup; exit 0" HUP; ${waits}`)
  const dying = await group.add(name, waits)
  const running = work('exec sh', '--concurrency', '2')
  await running.printed(({ stderr }) => stderr === 'begun\nbegun\n')
  running.signal('SIGHUP')
  expect((await running.finished).code).toBe(129)
  expect(await finishing.result()).toBe('hangup')
  mq.worker(name, { group: name }, ({ attempt }) => attempt)
  expect(await dying.result()).toBe(1)
})

test('a second signal kills a program that ignores the first', async () => {
  const { name, group, work } = await openShop()
  await group.add(name, 'x')
  const running = work('trap "echo ignored >&2" INT; echo begun >&2; while :; do sleep 0.05; done')
  for (const word of ['begun', 'ignored']) {
    await running.printed(({ stderr }) => stderr.includes(word))
    running.signal('SIGINT')
  }
  expect((await running.finished).code).toBe(130)
})

test('after SIGTERM programs and their children finish, a failure counts, and no other message is taken', async () => {
  const { name, group, work, cwd } = await openShop({ maxAttempts: 1 })
  const child = '(echo begun >&2; until [ -e go ]; do sleep 0.05; done; echo child)'
  const finishing = await group.add(name, `${child} & wait`)
  const failing = await group.add(name, `${child}; exit 3`)
  const next = await group.add(name, 'echo next')
  const running = work('exec sh', '--concurrency', '2')
  await running.printed(({ stderr }) => stderr === 'begun\nbegun\n')
  running.signal('SIGTERM')
  await running.printed(({ stderr }) => stderr.includes('waiting for the running programs'))
  writeFileSync(join(cwd, 'go'), '')
  expect((await running.finished).code).toBe(143)
  expect(await finishing.result()).toBe('child')
  await expect(failing.result()).rejects.toThrow('exit code 3')
  work('exec sh')
  expect(await next.result()).toBe('next')
})

test.each(['a second SIGTERM', 'a SIGTERM to all processes'])(
  '%s ends a program, and costs no attempt',
  async (how) => {
    const { mq, name, group, work } = await openShop()
    const job = await group.add(name, 'x')
    const running = work('echo $$ >&2; exec sleep 600')
    await running.printed(({ stderr }) => stderr.endsWith('\n'))
    const pid = Number(running.stderr)
    running.signal('SIGTERM')
    await running.printed(({ stderr }) => stderr.includes('waiting for the running programs'))
    if (how === 'a second SIGTERM') running.signal('SIGTERM')
    else process.kill(pid, 'SIGTERM')
    expect((await running.finished).code).toBe(143)
    mq.worker(name, { group: name }, ({ attempt }) => attempt)
    expect(await job.result()).toBe(1)
  },
)

test('a job that gomqctl hands over keeps its place and does not expire, even if the next program cannot start', async () => {
  const { mq, name } = await openShop()
  const queue = mq.queue(name)
  const work = (...program: string[]) => new GomqctlProcess(broker, ['work', '--queue', name, '--', ...program])
  using running = work('sh', '-c', 'echo begun >&2; exec sleep 600')
  await expect.poll(() => queue.workers()).toHaveLength(1)
  const ttlMs = 3_000
  const job = await queue.add('long', { ttlMs })
  await running.printed(({ stderr }) => stderr.includes('begun'))
  await queue.add('backlog')
  await sleep(ttlMs)
  running.signal('SIGINT')
  await running.finished
  using broken = work('./missing.sh')
  expect((await broken.finished).code).toBe(127)
  const order: unknown[] = []
  queue.work(({ value }) => void order.push(value))
  await job.result()
  await expect.poll(() => order).toEqual(['long', 'backlog'])
})

test('with one attempt, a SIGTERM to all processes makes the job a dead letter', async () => {
  const { name, group, work } = await openShop({ maxAttempts: 1 })
  const job = await group.add(name, 'x')
  const running = work('echo $$ >&2; exec sleep 600')
  await running.printed(({ stderr }) => stderr.endsWith('\n'))
  const pid = Number(running.stderr)
  running.signal('SIGTERM')
  await running.printed(({ stderr }) => stderr.includes('waiting for the running programs'))
  process.kill(pid, 'SIGTERM')
  expect((await running.finished).code).toBe(143)
  expect(await job.status()).toMatchObject({ state: 'dead' })
})

test('after SIGKILL of gomqctl its programs and their children end, also if they ignore SIGTERM', async () => {
  const { name, group, work } = await openShop()
  await Promise.all(['a', 'b'].map((value) => group.add(name, value)))
  const running = work('trap "" TERM; sleep 600 & echo $$ $! >&2; wait', '--concurrency', '2')
  await running.printed(({ stderr }) => /^(\d+ \d+\n){2}$/.test(stderr))
  const pids = running.stderr.trim().split(/\s/)
  onTestFinished(() => {
    for (const pid of pids.filter(isRunning)) process.kill(Number(pid), 'SIGKILL')
  })
  expect(pids.filter(isRunning)).toHaveLength(4)
  running.signal('SIGKILL')
  await expect.poll(() => pids.filter(isRunning)).toEqual([])
})

test('a program runs also where no shell is found', async () => {
  const { name, group, cwd } = await openShop()
  const job = await group.add(name, 'x')
  const args = ['work', '--group', name, '-n', '1', '--', process.execPath, '-p', '"done"']
  expect(await gomqctlProcess(broker, args, { env: { PATH: cwd } })).toMatchObject({ code: 0 })
  expect(await job.result()).toBe('done')
})

test('a byte order mark before a JSON result is left out', async () => {
  const { name, group, work } = await openShop()
  const job = await group.add(name, '\ufeff{"total": 12}\r\n')
  work('cat', '--json-result')
  expect(await job.result()).toEqual({ total: 12 })
})

test('a program that cannot be started ends the worker with advice, and costs no attempt', async () => {
  const { mq, name, group, cwd } = await openShop({ maxAttempts: 1 })
  const job = await group.add(name, 'x')
  writeFileSync(join(cwd, 'plain.sh'), '#!/bin/sh\n')
  writeFileSync(join(cwd, 'windows.sh'), '#!/bin/sh\r\n', { mode: 0o755 })
  for (const [program, code, advice] of [
    ['python3 work.py', 127, 'a word of its own'],
    ['plain.sh', 127, 'write ./plain.sh'],
    ['./plain.sh', 126, 'chmod +x'],
    ['./windows.sh', 127, 'Windows line end'],
  ] as const)
    expect(await gomqctlProcess(broker, ['work', '--group', name, '--', program], { cwd })).toMatchObject({
      code,
      stderr: expect.stringContaining(advice),
    })
  mq.worker(name, { group: name }, ({ attempt }) => attempt)
  expect(await job.result()).toBe(1)
})

test('jobs add takes its value as pub does', async () => {
  const { mq, name } = await openShop()
  const messages = await mq.subscribe(name, { group: name })
  const input = Uint8Array.of(0, 0xff)
  for (const [words, value] of [
    [['{"id":', '7}'], '{"id": 7}'],
    [['--json-value', '{"id": 9007199254740993}', '-H', 'a=b'], { id: 9007199254740993n }],
    [['--json-value', '"text"'], 'text'],
    [['-'], input],
  ] as const)
    for (const command of [
      ['jobs', 'add', name, name],
      ['-q', '1', 'pub', name],
    ]) {
      expect(await gomqctl(broker, [...command, ...words], { input })).toMatchObject({ code: 0 })
      const { value: message } = await messages.next()
      expect(message!.value instanceof Uint8Array ? Uint8Array.from(message!.value) : message!.value).toEqual(value)
      await message!.ack()
    }
})
