import { execFileSync } from 'node:child_process'
import type { BrokerProcess } from '../processes/broker-process.js'
import type { EtcdProcess } from '../processes/etcd-process.js'
import { BLACK_HOLE, type FaultProxy } from './fault-proxy.js'
import type { SmallDisk } from './small-disk.js'

const HOUR_MS = 3_600_000
/** Fewer descriptors than the broker has open. */
const FEW_DESCRIPTORS = 16
const SLOW_BYTES_PER_SECOND = 100_000

/** For `--import` in the broker: SIGUSR2 sets its wall clock an hour ahead, and the next SIGUSR2 sets it back. */
const JUMPING_CLOCK = `const now = Date.now
let jumpMs = 0
Date.now = () => now() + jumpMs
process.on('SIGUSR2', () => { jumpMs = jumpMs > 0 ? 0 : ${HOUR_MS} })`

/** Flags of Node.js for a broker whose clock can jump. */
export const jumpingClock: readonly string[] = ['--import', `data:text/javascript,${encodeURIComponent(JUMPING_CLOCK)}`]

/** Something on the machine that goes wrong for a while. */
export interface MachineFault {
  readonly name: string
  begin(): unknown
  end(): unknown
}

/** The faults of a broker's machine. `disk` holds the broker's data; without it, no fault fills the disk. */
export function machineFaults(broker: BrokerProcess, disk: SmallDisk | undefined): MachineFault[] {
  const limit = descriptorLimit(broker.pid)
  return [
    {
      name: 'no descriptor is free',
      begin: () => setDescriptorLimit(broker.pid, String(FEW_DESCRIPTORS)),
      end: () => setDescriptorLimit(broker.pid, limit),
    },
    {
      name: 'the reader of its log stands still',
      begin: () => {
        broker.holdStderr()
        return fillLog(broker)
      },
      end: () => broker.releaseStderr(),
    },
    {
      name: 'the machine sleeps',
      begin: () => process.kill(broker.pid, 'SIGSTOP'),
      end: () => process.kill(broker.pid, 'SIGCONT'),
    },
    {
      name: 'the clock is an hour ahead',
      begin: () => process.kill(broker.pid, 'SIGUSR2'),
      end: () => process.kill(broker.pid, 'SIGUSR2'),
    },
    ...(disk === undefined
      ? []
      : [{ name: 'the disk is full', begin: () => disk.occupy(), end: () => disk.release() }]),
  ]
}

/** The faults of the connection between clients and a broker. */
export function linkFaults(link: FaultProxy): MachineFault[] {
  const slow = { bytesPerSecond: SLOW_BYTES_PER_SECOND, delayMs: 50 }
  return [
    {
      name: 'the network is slow',
      begin: () => link.treat(undefined, { toTarget: slow, fromTarget: slow }),
      end: () => link.heal(),
    },
    { name: 'the network is silent', begin: () => link.treat(undefined, BLACK_HOLE), end: () => link.heal() },
    { name: 'connections break', begin: () => link.cut(), end: () => link.cut() },
  ]
}

/** The faults of a cluster's etcd. */
export function etcdFaults(etcd: EtcdProcess): MachineFault[] {
  return [
    { name: 'etcd has ended', begin: () => etcd.kill(), end: () => etcd.start() },
    { name: 'etcd stands still', begin: () => etcd.signal('SIGSTOP'), end: () => etcd.signal('SIGCONT') },
  ]
}

/**
 * Makes the broker log more than fits into a pipe and the broker's own buffer: 700 changes of groups, each with more
 * than 1 KiB of lines because of the long names.
 */
export async function fillLog({ httpUrl }: BrokerProcess): Promise<void> {
  const long = (start: string) => start.padEnd(250, 'x')
  const lane = async (_: unknown, i: number) => {
    for (let change = 0; change < 70; change++)
      await fetch(`${httpUrl}/v1/groups`, {
        method: 'PUT',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ name: long(`noise-${i}`), filters: ['noise'], deadLetterTopic: long(`dead-${change}`) }),
      }).catch(() => undefined)
  }
  await Promise.all(Array.from({ length: 10 }, lane))
}

/** A process's current limit of file descriptors. */
export function descriptorLimit(pid: number): string {
  return execFileSync('prlimit', ['--pid', String(pid), '--nofile', '--noheadings', '--output=SOFT'], {
    encoding: 'utf8',
  }).trim()
}

/** Sets a process's limit of file descriptors. Descriptors that are already open stay open. */
export function setDescriptorLimit(pid: number, descriptors: string): void {
  execFileSync('prlimit', ['--pid', String(pid), `--nofile=${descriptors}:`])
}
