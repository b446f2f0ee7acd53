import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { TESTED } from '../../releases/versions.js'
import { gomqctl, gomqctlProcess } from '../support/clients/gomqctl.js'
import { SQS_ARGS } from '../support/clients/sqs.js'
import { ROOT } from '../support/clients/users.js'
import { BrokerProcess } from '../support/processes/broker-process.js'
import { levelOf, Release, unpack } from '../support/released/release.js'
import { temporaryDirectory } from '../support/temporary-directory.js'

/** A script with every command, by the feature level of the first release that runs it. */
const SCRIPTS: Readonly<Record<number, string>> = {
  7: `
    pub -t a --client-id writer -q 1 --retain 1 --key k text; list a; search text; topics; topics tree; disk; archive
    sub -t a --client-id reader --name all --from earliest -n 1
    pub -t later -q 1 --delay 1h text; delayed list later; delayed deliver later 0; delayed cancel later 0
    policy set a --max-count 9; policy list; policy get a; policy remove a
    schedules set hourly a text --every 1h; schedules; schedules pause hourly; schedules resume hourly
    subscriptions; sessions; subscriptions delete reader all; sessions delete reader

    groups set billing a --from earliest --tenants key --max-attempts 1; groups pause billing; groups resume billing
    groups set-tenant billing acme --pause; groups; groups show billing; groups tenants billing; why a 1
    work -t a --group billing -n 1 -- false; groups dead billing; groups redrive billing; groups retry billing
    groups cancel billing; groups discard billing; groups seek billing earliest; groups purge billing
    groups delete billing; schedules run hourly; schedules delete hourly

    queues set mail --max-attempts 1 --tenants on --events on; queues set-tenant mail acme --pause
    jobs add --queue mail letter --unique done; work --queue mail -n 1 -- cat; jobs wait --queue mail done
    jobs add --queue mail letter --unique dead; work --queue mail -n 1 -- false
    jobs add --queue mail letter --unique late --delay 1h --kind bill --tenant acme
    queues pause mail; queues; queues show mail; queues why mail; queues tenants mail; list $events/mail
    jobs list --queue mail; jobs counts --queue mail; jobs show --queue mail late
    jobs update --queue mail late card; jobs run --queue mail late; jobs retry --queue mail dead
    jobs cancel --queue mail late --children; jobs remove --queue mail late --children
    queues resume mail; queues purge mail; queues delete mail

    log backup data backups --keep 1; log backups backups; log backup data backup; log restore backup restored
    log verify restored; log repair restored; log dump restored -t a; log dump restored -t a --batches
    log export restored -t a; log import exported.jsonl
    topics erase a --key k; topics erasures; topics delete a
    cluster; cluster set --replicas 1; cluster scrub --wait; version
    bench pub -t b -n 1; bench sub -t b --from earliest -n 1; bench e2e -t b -n 1; bench latency -t b -n 1

    users add root --admin; roles set reader --subscribe a; roles list; users add ann --generate --role reader
    users set ann --publish a; users passwd ann --generate; users import passwords; users list; users anonymous
    tokens add plain --user ann; tokens add sdk --user ann --sqs; tokens list; tokens revoke sdk --user ann
    users remove ann; roles remove reader
    context add local --topic a; context use local; context list; context show local; context remove local`,
  8: `
    users set root --publish # --subscribe #
    queues set post --in-work-max 2 --max-attempts 1 --events on --pin; queues set post --in-work-max 3
    queues show post; queues unpin post in-work-max; queues unpin post; queues set post --max-attempts 1
    jobs add --queue post parcel; work --queue post -n 1 -- false; jobs add --queue post card
    jobs list; jobs list --payload parcel; jobs counts; jobs retry --all-queues --state dead --payload parcel
    jobs cancel --all-queues --state queued --dry-run; jobs cancel --queue post --state queued --payload card --yes
    jobs remove --all-queues --state cancelled --yes; queues purge post --yes; queues delete post --yes`,
  9: `
    groups set meters m/+ --store-qos0 on --order-by keyOrTopic; policy set m/+ --compact-by-topic
    pub -t m/a --client-id meter -q 1 old; pub -t m/b --client-id meter -q 1 new; list m/+ --last 1
    groups show meters; policy get m/+; topics why m/a; topics why M/a --top 1
    clients --contains till-7; clients history meter; clients subscriptions till-7
    queues set scans --max-attempts 1; jobs add --queue scans page --unique one; work --queue scans -n 1 -- false
    jobs retry --queue scans one --clear-checkpoint`,
  10: `
    jobs add --queue approvals refund --unique one --delay 1h; jobs update --queue approvals one --typed-json {"$bigint":"7"}
    jobs show --queue approvals one --typed-json; jobs complete --queue approvals one --json-value true
    jobs wait --queue approvals one; jobs output --queue drafts written; jobs output --queue drafts written --follow
    topics tree m --live; topics why m/a --live; clients topics meter; clients disconnect till-7`,
  11: `
    queues set prompts --rate 5000/1d+5000@250 --tenants on; queues set-tenant prompts acme --rate 250/1d@250
    jobs add --queue prompts first --tenant acme; work --queue prompts -n 1 -- cat
    jobs add --queue prompts second --tenant acme; queues show prompts; queues tenants prompts; queues why prompts
    groups set models p --rate 200000/1m@250 --tenants key; groups set-tenant models acme --rate 1000/1m@250
    groups show models; groups tenants models
    pub -t lamps/a -q 1 --retain 1 on; topics clear-retained lamps/+ --dry-run; topics clear-retained lamps/+`,
}

const FILES = {
  'exported.jsonl': '{"topic":"a","timestamp":1,"qos":1,"value":"text"}\n',
  passwords: `moved:$7$101$c2FsdA==$${'A'.repeat(86)}==\n`,
}

test.each(TESTED.filter((version) => levelOf(version) >= 7))(
  'every command of release %s prints the same into a pipe after the broker and gomqctl are upgraded',
  async (version) => {
    const lines = Object.entries(SCRIPTS)
      .filter(([level]) => Number(level) <= levelOf(version))
      .flatMap(([, script]) => script.trim().split(/[;\n]\s*/))
    const missing = commandsOf(version).filter((name) => !lines.some((line) => `${line} `.startsWith(`${name} `)))
    expect(missing, 'only the script for shells grows with each option').toEqual(['completion'])
    using release = new Release(version)
    const [released, today] = await Promise.all([transcriptOf(lines, release), transcriptOf(lines)])
    expect(today).toBe(released)
  },
)

function commandsOf(version: string): string[] {
  const folder = temporaryDirectory()
  unpack(version, 'usage', folder)
  return readFileSync(join(folder, 'docs/reference/gomqctl.md'), 'utf8').match(/(?<=^### gomqctl ).+/gm) ?? []
}

/** Runs the lines on a new broker. @param release  by default this version */
async function transcriptOf(lines: readonly string[], release?: Release): Promise<string> {
  const cwd = temporaryDirectory()
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(cwd, name), text)
  await using broker = await BrokerProcess.start({
    ...(release && { main: release.broker }),
    dataDirectory: join(cwd, 'data'),
    args: SQS_ARGS,
  })
  const login = { GOMQ_USERNAME: ROOT.name, GOMQ_PASSWORD: ROOT.password }
  const env = { ...login, GOMQ_HTTP: new URL(broker.httpUrl).host, XDG_CONFIG_HOME: cwd }
  const options = { ...(release && { main: release.gomqctl }), cwd, env, input: ROOT.password }
  let transcript = ''
  for (const line of lines) {
    await using _ = line.includes('till-7') ? await connectTill(broker) : undefined
    if (line.startsWith('jobs output')) await writeOutput(broker)
    // `work` passes its own standard output on.
    const run = line.startsWith('work') ? gomqctlProcess : gomqctl
    const { code, stdout, stderr } = await run(broker, line.split(' '), options)
    expect.soft(code, `${line}: ${stderr}`).toBe(0)
    transcript += `$ ${line}\n${steady(stdout.replaceAll(cwd, '.'))}`
  }
  return transcript
}

/** Connects the client that the lines with `till-7` ask about. */
async function connectTill({ url }: BrokerProcess): Promise<AsyncDisposable> {
  const mq = await connect(url, { clientId: 'till-7', username: ROOT.name, password: ROOT.password })
  await mq.subscribe('prices/+')
  return mq
}

/** Runs the job whose output `jobs output` prints. */
async function writeOutput({ url }: BrokerProcess): Promise<void> {
  await using mq = await connect(url, { username: ROOT.name, password: ROOT.password })
  const drafts = mq.queue('drafts')
  drafts.work(async (job) => {
    for (const chunk of ['text', Buffer.from('bytes'), { at: new Date(0) }]) await job.write(chunk)
  })
  await (await drafts.add('draft', { unique: 'written' })).result()
}

/** Hides what differs between two runs: ids, secrets, builds, numbers and durations. */
function steady(text: string): string {
  return text
    .replace(/\b[\da-f-]{24,36}\b|\b(gomq_|GOMQ)[\w-]{20,}|^[\w-]{22}$/gm, 'ID')
    .replace(/(?<=\d\.\d+)\+[\w.-]+/g, '')
    .replace(/\d+([.,]\d+)*((ms|s|m|h)( ?\d+[ms])?\b)?/g, '0')
}
