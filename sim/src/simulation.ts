import { VirtualClock } from '@gomq/cluster/testing'
import type { Crc32, Offset } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import { MemoryStore } from '@gomq/storage'
import { ArchiveWatch } from './archive/archive-watch.js'
import { BrokerMachine, SOLO_ADDRESS } from './broker-machine.js'
import { PaidService } from './charges/paid-service.js'
import { check, type Violation, willValue } from './checker.js'
import { Eraser } from './clients/eraser.js'
import { Operator } from './clients/operator.js'
import { Publisher } from './clients/publisher.js'
import { Subscriber, type SubscriberPlan } from './clients/subscriber.js'
import { UnitWriter } from './clients/unit-writer.js'
import { Cluster, clusterAddresses } from './cluster/cluster.js'
import { eraseBesideDamage } from './cluster/damaged-erasure.js'
import { damageAheadOfReplay } from './cluster/damaged-replay.js'
import { loseEtcd } from './cluster/etcd-outage.js'
import { failDisk } from './cluster/failing-disk.js'
import { LongAbsence } from './cluster/long-absence.js'
import { Upgrade } from './cluster/upgrade.js'
import { WEAKNESSES, WeakDisks, type Weakness } from './cluster/weak-disks.js'
import { Witness } from './cluster/witness.js'
import { isReminder } from './delays/reminder-value.js'
import { Reminders } from './delays/reminders.js'
import { playDrill } from './drills/drill.js'
import { DRILLS, type DrillName } from './drills/drill-table.js'
import { type Fault, type FaultTargets, scheduleFaults } from './faults/fault-schedule.js'
import { Network } from './faults/network.js'
import { Crew } from './groups/crew.js'
import { checkGroups } from './groups/group-checker.js'
import { HurriedWork } from './groups/hurried-work.js'
import { TenantWork } from './groups/tenant-work.js'
import { History } from './history.js'
import { checkEnds, checkPublished } from './jobs/job-checker.js'
import { JobOffice } from './jobs/job-office.js'
import { OFFICE_PLAN, queuePlan } from './jobs/job-plan.js'
import { endQueue } from './jobs/queue-ending.js'
import type { Plant } from './plant.js'
import { checkRestored } from './restore-checker.js'
import { Restorer } from './restorer.js'
import { Deployment } from './schedules/deployment.js'
import { isRun } from './schedules/run-name.js'
import { FLOOD_BROKER_OPTIONS, Flood } from './shortage/flood.js'
import { Shortage } from './shortage/shortage.js'
import { SHORTAGE_BROKER_OPTIONS, shortagePlan } from './shortage/shortage-plan.js'
import type { Site } from './site.js'
import { Tally } from './tally.js'
import { Trace } from './trace.js'
import type { Run, World } from './world.js'

/** Duration of one step in virtual time. */
const STEP_MS = 25
/** Virtual time after the last fault in which everything must work again. */
const HEAL_MS = 60_000
/** Virtual time within which the will of a killed client must be published. It exceeds the keep-alive time. */
const WILLS_MS = 6_000
/** Virtual time within which a subscriber that is still reading must get further, or count as drained. */
const PROGRESS_MS = 4_000
const START_MS = 1_700_000_000_000
/** Only every third seed has groups, starting with 2, because they make a run 50% longer. */
const CREW_EVERY = 3
/** Of every twelve seeds, these have the groups with tenants in place of the usual ones. */
const TENANT_SEEDS: readonly number[] = [8, 11]
/** Every sixth seed, starting with 4, has a schedule. None of them has groups. */
const SCHEDULE_EVERY = 6
const SCHEDULE_FIRST = 4
/** Every sixth seed, starting with 6, has delayed messages. None of them has groups or a schedule. */
const REMINDERS_EVERY = 6
/** Every sixth seed, starting with 1, has jobs. None of them has other groups. */
const JOBS_EVERY = 6
/** Of every six seeds, these have erasures and scrubs: one without groups, and one with them. */
const ERASER_SEEDS: readonly number[] = [3, 5]

/** Average time between two faults in a run with a queue. A new leader dispatches nothing for two seconds. */
const QUEUE_FAULT_MS = 1_200

/** In a run with a drill, clients slow down after the random faults. What follows mostly waits for timeouts. */
const DRILL_SLOWDOWN = 10

/** With an archive, even seeds keep history only for so long. */
const ARCHIVE_KEEP_MS = 3_000

/** Options of a run. */
export interface SimulationOptions {
  readonly seed: number
  /** Duration of the fault phase, in steps of 25 ms of virtual time. */
  readonly steps: number
  readonly crc32: Crc32
  /** Number of brokers; 1 by default, which means no cluster. */
  readonly brokers?: number
  readonly plant?: Plant | null
  /**
   * Whether the run has retention policies, atomic units and, in every third seed, groups. True by default, unless
   * `isRestored` is set.
   */
  readonly isGoverned?: boolean
  /** Whether the brokers of a cluster are upgraded during the run; false by default. */
  readonly isUpgraded?: boolean
  /**
   * Whether the directory of a broker without a cluster is reset to an earlier state during the run. False by default,
   * and only possible without policies.
   */
  readonly isRestored?: boolean
  /** Whether the brokers archive their log in a faulty bucket; false by default, and not with `isRestored`. */
  readonly isArchived?: boolean
  /** Whether a queue and its workers take the place of all other clients; false by default. */
  readonly hasQueue?: boolean
  /** Whether a queue with budgets, whose workers charge, takes the place of all other clients; false by default. */
  readonly hasCharges?: boolean
  /** Whether a queue with little memory and full disks takes the place of all clients and other faults. */
  readonly hasShortages?: boolean
  /** Whether clients that fill small disks take the place of all others, and of other faults. */
  readonly hasFlood?: boolean
  /** Whether one disk of a cluster hangs or rots after the other faults; false by default. */
  readonly hasFailingDisk?: boolean
  /** Whether all brokers of a cluster lose etcd after the other faults. */
  readonly hasEtcdOutage?: boolean
  /** A situation that a cluster meets among the other faults, and again at the end. Not with `isUpgraded`. */
  readonly drill?: DrillName | undefined
  /** A script with a failing disk. It takes the place of all clients and other faults. */
  readonly diskScript?: Weakness | 'damaged erasure' | 'damaged replay'
  /** Names of the faults that may happen; all by default. */
  readonly faults?: readonly string[] | undefined
  /** Whether the run ends when a guarantee is broken. */
  readonly stopsWhenCaught?: boolean
  readonly traceLinesMax?: number
  /** Resolves when no promise can continue without a timer. */
  settle(): Promise<void>
}

/** Result of a run. */
export interface SimulationResult {
  readonly seed: number
  readonly violations: readonly Violation[]
  /** The first broken guarantee, with its step in the fault phase and the number of events before it. */
  readonly caught: { readonly invariant: string; readonly step: number; readonly events: number } | undefined
  /** How often each fault was injected. */
  readonly faults: Readonly<Record<string, number>>
  readonly traceHash: number
  readonly trace: readonly string[]
  /** Statistics, such as the publishes by outcome and the delivered and stored messages. */
  readonly counts: Readonly<Record<string, number>>
}

/**
 * Simulates brokers, clients, network and disks for one seed, first with faults and then without. Then checks
 * everything that was seen against the guarantees.
 */
export async function simulate(options: SimulationOptions): Promise<SimulationResult> {
  const { seed, steps, crc32, settle } = options
  const { brokers = 1, plant = null, isUpgraded = false, isRestored = false } = options
  const { isGoverned = !isRestored } = options
  const { hasCharges = false, hasQueue: hasOffice = false, stopsWhenCaught = false, traceLinesMax = 60 } = options
  const hasQueue = hasOffice || hasCharges
  const random = new SeededRandom(seed)
  const clock = new VirtualClock(START_MS)
  const trace = new Trace(() => clock.nowMs() - START_MS, traceLinesMax)
  const history = new History()
  const faults = new Tally()
  const violations: Violation[] = []
  let faultsFromMs = START_MS
  let caught: SimulationResult['caught']
  const network = new Network(clock, random)
  const report = (invariant: string, detail: string) => {
    const step = Math.max(0, Math.ceil((clock.nowMs() - faultsFromMs) / STEP_MS))
    caught ??= { invariant, step, events: clock.events }
    violations.push({ invariant, detail })
  }
  const witness = brokers > 1 ? new Witness(report, crc32, Math.floor(brokers / 2) + 1, () => clock.nowMs()) : null
  const addresses = brokers > 1 ? clusterAddresses(brokers) : [SOLO_ADDRESS]
  const hasGroups = isGoverned && !hasQueue && seed % CREW_EVERY === 2
  // Tenants need the newest feature level. Planted bugs are looked for with the usual groups.
  const hasTenants = hasGroups && !isUpgraded && plant === null && TENANT_SEEDS.includes(seed % 12)
  const hasGroupJobs = isGoverned && !isUpgraded && plant === null && seed % JOBS_EVERY === 1
  const plan = options.hasShortages ? shortagePlan(seed, brokers) : undefined
  const shared = {
    brokerOptions: options.hasFlood ? FLOOD_BROKER_OPTIONS : plan && SHORTAGE_BROKER_OPTIONS,
    addresses,
    witness,
    plant,
    isGoverned,
    hasGroups,
    hasGroupJobs,
    hasTenants,
    isUpgraded,
    isFaulty: true,
    slowdown: 1,
    report,
  }
  const keepMs = seed % 2 === 0 ? ARCHIVE_KEEP_MS : undefined
  const bucket = options.isArchived ? { content: new MemoryStore(), keepMs, awayUntilMs: 0 } : undefined
  const world: World = { ...shared, hasQueue, bucket, clock, random, network, trace, history, faults, crc32 }
  const site = brokers > 1 ? new Cluster(world, seed) : new BrokerMachine(world)

  /**
   * Runs events for `durationMs` of virtual time, or until `isDone` returns true. Inspects the site after each event
   * and its immediate effects.
   */
  const run = async (durationMs: number, isDone: () => boolean = () => false): Promise<boolean> => {
    const untilMs = clock.nowMs() + durationMs
    for (;;) {
      await settle()
      site.inspect()
      if (isDone()) return true
      const next = clock.takeNext(untilMs)
      if (next === undefined) return isDone()
      next()
    }
  }

  let crew: Crew | undefined
  let restores: number | undefined
  let office: JobOffice | undefined
  let service: PaidService | undefined
  const result = (): SimulationResult => {
    const { events } = clock
    const { reigns = 0, compared = 0, inspections = 0 } = witness ?? {}
    const work = { worked: 0, dead: 0 }
    for (const { words, dead } of crew?.groups ?? []) {
      work.worked += words.filter(({ said, outcome }) => said === 'done' && outcome === 'ok').length
      work.dead += dead.length
    }
    const counts = {
      ...countsOf(history),
      ...work,
      ...(restores !== undefined && { restores }),
      ...office?.counts,
      ...service?.counts,
      events,
      inspections,
      reigns,
      compared,
    }
    return { seed, violations, caught, faults: faults.counts, traceHash: trace.hash, trace: trace.lines, counts }
  }
  await run(site.startMs, () => site.serving !== undefined)
  if (site instanceof Cluster && options.diskScript !== undefined) {
    if (options.diskScript === 'damaged erasure') await eraseBesideDamage(world, site, run)
    else if (options.diskScript === 'damaged replay') await damageAheadOfReplay(world, site, run)
    else await new WeakDisks(world, site, run).play(options.diskScript)
    return result()
  }
  if (options.hasFlood) {
    const flood = new Flood(world, site, run, seed)
    await flood.play()
    return { ...result(), counts: { ...flood.counts, events: clock.events } }
  }
  if (plan !== undefined) {
    const shortage = new Shortage(world, site, run, plan)
    await shortage.play()
    return { ...result(), counts: { ...shortage.counts, events: clock.events } }
  }
  const drill = options.drill && DRILLS[options.drill]
  const drillFaults = drill && site instanceof Cluster ? [drill.fault(site)] : []
  const endWithDrill = async () => {
    if (drill && site instanceof Cluster) await playDrill(drill, world, site, run)
    return result()
  }
  /** Lets these faults happen for all steps, and then heals the world. Returns false if the run is to end at once. */
  const suffer = async (all: readonly Fault[], faultIntervalMs: number, targets: FaultTargets): Promise<boolean> => {
    const mayStrike = [...all, ...drillFaults].filter(({ name }) => options.faults?.includes(name) ?? true)
    scheduleFaults(world, { faults: mayStrike, faultIntervalMs }, targets)
    faultsFromMs = clock.nowMs()
    if (await run(steps * STEP_MS, () => stopsWhenCaught && caught !== undefined)) return false
    trace.add('world', 'heals')
    world.isFaulty = false
    site.heal()
    return true
  }
  const sufferInQueue = (ofWorkers: readonly Fault[]) => {
    // A cluster has about three times as many faults of its own.
    const weighted = ofWorkers.map((fault) => ({ ...fault, weight: fault.weight * (brokers > 1 ? 3 : 1) }))
    return suffer([...site.faults, ...weighted], QUEUE_FAULT_MS, { publishers: [], subscribers: [] })
  }
  if (hasCharges) {
    service = new PaidService(world, site, new SeededRandom(seed + 18_000_041))
    if (await sufferInQueue(service.faults)) await service.end(run)
    return result()
  }
  if (hasQueue) {
    office = new JobOffice(world, site, new SeededRandom(seed + 11_000_027), queuePlan(seed))
    if (!(await sufferInQueue(office.faults))) return result()
    await endQueue(world, site, office, (isDone) => run(HEAL_MS, isDone))
    return endWithDrill()
  }
  const publishers = Array.from({ length: 2 + random.below(3) }, (_, i) => new Publisher(`p${i}`, world))
  const subscribers = planSubscribers(world).map((plan) => new Subscriber(plan, world))
  const targets: FaultTargets = { publishers, subscribers }
  const operator = isGoverned ? new Operator(world, site, new SeededRandom(seed + 1_000_003)) : undefined
  const unitWriter = isGoverned ? new UnitWriter(world, site, new SeededRandom(seed + 6_000_029)) : undefined
  const deployment =
    isGoverned && seed % SCHEDULE_EVERY === SCHEDULE_FIRST
      ? new Deployment(world, site, new SeededRandom(seed + 8_000_009))
      : undefined
  const reminders =
    (isGoverned || brokers > 1) && seed % REMINDERS_EVERY === 0
      ? new Reminders(world, site, new SeededRandom(seed + 9_000_011))
      : undefined
  // Other planted bugs are found sooner without it.
  const eraser =
    isGoverned && !isUpgraded && ERASER_SEEDS.includes(seed % 6) && (plant === null || plant === 'wide-erasure')
      ? new Eraser(world, site, new SeededRandom(seed + 10_000_019))
      : undefined
  if (hasGroupJobs) office = new JobOffice(world, site, new SeededRandom(seed + 11_000_027), OFFICE_PLAN)
  crew = hasGroups ? new Crew(world, site) : undefined
  const hurriedWork =
    hasGroups && !hasTenants ? new HurriedWork(world, site, new SeededRandom(seed + 7_000_003)) : undefined
  const tenantWork = (crew?.groups ?? [])
    .filter(({ plan }) => plan.settings.tenants)
    .map((group, i) => new TenantWork(world, site, new SeededRandom(seed + 12_000_017 * (i + 1)), group))
  const upgrade =
    isUpgraded && site instanceof Cluster ? new Upgrade(world, site, new SeededRandom(seed + 4_000_037)) : undefined
  const restorer =
    isRestored && site instanceof BrokerMachine
      ? new Restorer(world, site, new SeededRandom(seed + 5_000_011), steps * STEP_MS)
      : undefined
  const archive = bucket && new ArchiveWatch(world, site, bucket)
  const allFaults = [site, crew, archive, office].flatMap((part) => part?.faults ?? [])
  if (!(await suffer(allFaults, site.faultIntervalMs, targets))) return result()

  upgrade?.finish()
  if (drill) world.slowdown = DRILL_SLOWDOWN
  await run(3_000)
  if (options.hasEtcdOutage && site instanceof Cluster) {
    await loseEtcd(world, site, seed, run)
    if (stopsWhenCaught && caught !== undefined) return result()
  }
  if (options.hasFailingDisk && site instanceof Cluster) {
    await failDisk(world, site, new SeededRandom(seed + 17_000_023), run)
    if (stopsWhenCaught && caught !== undefined) return result()
  }
  world.slowdown = 1
  for (const publisher of publishers) publisher.stop()
  operator?.stop()
  eraser?.stop()
  unitWriter?.stop()
  deployment?.stop()
  reminders?.stop()
  hurriedWork?.stop()
  office?.stop()
  const isCalm = await run(
    HEAL_MS,
    () =>
      site.serving !== undefined &&
      site.isWell &&
      unitWriter?.isIdle !== false &&
      deployment?.isIdle !== false &&
      reminders?.isIdle !== false &&
      office?.isIdle !== false &&
      tenantWork.every((each) => each.isIdle) &&
      publishers.every((each) => each.isIdle),
  )
  if (!isCalm) report('service resumes', 'not all is answered and well a minute after the last fault')
  for (const publisher of publishers) random.chance(0.5) ? publisher.lose() : publisher.end()
  await run(WILLS_MS)
  site.changeHands()
  await run(WILLS_MS, () => site.serving !== undefined)
  if (upgrade !== undefined && !(await run(HEAL_MS, () => upgrade.isDone)))
    report('the feature level rises', 'every broker reads the new one, and a minute later it is the old one still')
  office?.askAgain()
  await run(HEAL_MS, () => office?.isIdle ?? true)
  office?.end()
  crew?.finish()
  if (!(await run(HEAL_MS, () => crew?.isDone ?? true)))
    report('every message is done or dead', 'a minute after all is calm groups have work to do')
  crew?.end()
  await drain(world, site, targets, run)
  for (const each of subscribers) each.end()
  await run(1_000)
  if (site.serving !== undefined) operator?.verify(site.serving)
  let isVerified = false
  void site.verify().then(() => (isVerified = true))
  if (!(await run(HEAL_MS, () => isVerified))) report('service resumes', 'a log cannot be read to its end')
  if (archive !== undefined) {
    if (await run(HEAL_MS, () => archive.isLevel)) void archive.verify().then((count) => (restores = count))
    if (!(await run(HEAL_MS, () => restores !== undefined))) report('the archive restores', 'it does not catch up')
  }
  history.endMs = clock.nowMs()
  if (restorer !== undefined) {
    checkRestored(history, restorer, report)
    return result()
  }
  // During a network partition a cluster may accept no publishes at all, so no minimum applies.
  for (const { invariant, detail } of check(history, brokers > 1 ? 0 : undefined)) report(invariant, detail)
  checkGroups(history, crew?.groups ?? [], report)
  deployment?.check(history.readBack, report)
  reminders?.check(history.readBack, report)
  eraser?.check(report)
  if (office !== undefined) {
    checkEnds(office.history, report)
    checkPublished(office.history, history.readBack, report)
  }
  if (site instanceof Cluster && isGoverned && (plant === null || plant === 'forgotten-tombstones'))
    await new LongAbsence(world, site, run).play()
  if (site instanceof Cluster && options.hasFailingDisk && isGoverned) {
    await eraseBesideDamage(world, site, run)
    await new WeakDisks(world, site, run).play(random.pick(WEAKNESSES))
  }
  return endWithDrill()
}

/** Reads everything from the start, and lets all subscribers get their remaining messages. */
async function drain(world: World, site: Site, { subscribers }: FaultTargets, run: Run): Promise<void> {
  for (const subscriber of subscribers) subscriber.drain()
  const plan: SubscriberPlan = {
    clientId: 'reader',
    filters: ['#'],
    qos: 1,
    isDurable: false,
    from: { kind: 'earliest' },
    ackShare: 0,
    pollMsMax: 5,
    prefetchMessages: 1_000,
  }
  const reader = new Subscriber(plan, world)
  reader.drain()
  const newcomer = new Subscriber({ ...plan, clientId: 'newcomer', from: { kind: 'new' }, retained: true }, world)
  newcomer.drain()
  // A durable subscriber that restarts adds control records to the log. So the log's end is known only when all
  // subscriptions are active.
  await run(2_000)
  const endOffset = site.serving?.highWatermark ?? Number.POSITIVE_INFINITY
  const all = [...subscribers, reader, newcomer]
  const isDrained = () => all.every((each) => each.isDrained)
  const progress = () => all.reduce((sum, { life }) => sum + Math.min(life.delivered.at(-1)?.offset ?? 0, endOffset), 0)
  await run(HEAL_MS, isDrained)
  // A subscriber with a prefetch of 1 reads one message in each poll, so a long log takes it more than a minute.
  for (let before = 0; !isDrained() && progress() > before; await run(PROGRESS_MS, isDrained)) before = progress()
  await run(2_000)
  for (const each of all) each.life.isDrained = each.isDrained
  if (!all.every((each) => each.life.isDrained))
    world.report('service resumes', `not everybody was handed everything below offset ${endOffset}`)
  world.history.readBack = [...reader.life.delivered]
  // This subscriber asked for retained messages, and nothing new is published, so it received only retained ones.
  world.history.retained = [...newcomer.life.delivered]
  world.history.lives.splice(world.history.lives.indexOf(newcomer.life), 1)
  reader.end()
  newcomer.end()
}

function planSubscribers({ random, clock, isGoverned, hasTenants }: World): SubscriberPlan[] {
  const nowMs = clock.nowMs()
  const filters = [['#'], ['a/#'], ['+/b'], ['a', 'd/+'], ['a/b/c']]
  if (isGoverned) filters.push(['q/#'], ['r/#', 'k/a'], ['#'])
  // A durable subscription to all topics would hold back the policies of the tenants' topics.
  const durableFilters = hasTenants ? filters.filter(([filter]) => filter !== '#') : filters
  return Array.from({ length: 3 + random.below(4) }, (_, i) => {
    const isDurable = random.chance(0.6)
    const starts = [
      { kind: 'earliest' },
      { kind: 'earliest' },
      { kind: 'new' },
      { kind: 'offset', offset: 0 as Offset },
      { kind: 'time', timeMs: nowMs + random.below(50) },
    ] as const
    return {
      clientId: `s${i}`,
      filters: random.pick(isDurable ? durableFilters : filters),
      qos: random.pick([1, 2]),
      isDurable,
      from: isDurable ? { kind: 'earliest' } : random.pick(starts),
      ackShare: random.pick([0.3, 0.8, 1]),
      pollMsMax: random.pick([5, 30, 400]),
      prefetchMessages: random.pick([1, 4, 50]),
    }
  })
}

function countsOf(history: History): Record<string, number> {
  const counts: Record<string, number> = { ok: 0, fail: 0, info: 0, pending: 0 }
  for (const call of history.publishes) counts[call.outcome]!++
  counts['units'] = history.units.filter(([call]) => call!.outcome === 'ok').length
  counts['runs'] = history.readBack.filter(({ value }) => isRun(value)).length
  counts['reminders'] = history.readBack.filter(({ value }) => isReminder(value)).length
  counts['wills'] = history.readBack.filter(({ value }) => value.startsWith(willValue(''))).length
  counts['retained'] = history.retained.length
  counts['stored'] = history.readBack.length
  counts['delivered'] = history.lives.reduce((sum, life) => sum + life.delivered.length, 0)
  counts['cleanings'] = history.cleanings
  counts['erased'] = [...history.erasures.values()].filter((outcome) => outcome === 'ok').length
  counts['scrubs'] = history.scrubs
  counts['missed'] = history.lives.reduce((sum, life) => sum + life.missed.length, 0)
  counts['policies'] = history.policies.filter(({ outcome }) => outcome === 'ok').length
  counts['acked'] = history.lives.reduce((sum, life) => sum + life.ackConfirmed.size, 0)
  return counts
}
