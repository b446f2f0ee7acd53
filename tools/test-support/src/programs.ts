import { spawnSync } from 'node:child_process'
import { existsSync, readdirSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Tier } from './tiers.js'

/** A program of another project that tests start, and the packages that contain it. */
export interface Program {
  /** The names that its file may have; by default only the program's name. */
  readonly files?: readonly string[]
  /** Arguments with which the file must succeed, if its presence is not enough. */
  readonly probe?: readonly string[]
  readonly debian?: string
  readonly conda?: string
  /** The first tier that uses it; by default `full`. */
  readonly tier?: Tier
}

/** The name of a program that tests start. */
export type ProgramName =
  | 'etcd'
  | 'etcdctl'
  | 'chromium'
  | 'strace'
  | 'ip'
  | 'mosquitto'
  | 'mosquitto_sub'
  | 'python3'
  | 'paho'
  | 'celery'
  | 'prometheus'
  | 'promtool'
  | 'nginx'
  | 'haproxy'
  | 'postgres'
  | 'pgbouncer'
  | 'redis-server'
  | 'bun'
  | 'deno'
  | 'minio'
  | 'weed'
  | 'helm'
  | 'kubectl'
  | 'kube-apiserver'
  | 'kube-controller-manager'

/** All programs that tests start, besides Node.js, npm, git and the basic tools of Linux. */
export const PROGRAMS: Readonly<Record<ProgramName, Program>> = {
  etcd: { debian: 'etcd-server', conda: 'etcd', tier: 'quick' },
  etcdctl: { debian: 'etcd-client', conda: 'etcd' },
  chromium: { files: ['chromium', 'google-chrome'], debian: 'chromium' },
  strace: { debian: 'strace' },
  ip: { debian: 'iproute2', tier: 'nightly' },
  mosquitto: { debian: 'mosquitto' },
  mosquitto_sub: { debian: 'mosquitto-clients' },
  python3: { probe: ['-c', 'import urllib.request'], debian: 'python3', conda: 'python' },
  paho: { files: ['python3'], probe: ['-c', 'import paho.mqtt.client'], debian: 'python3-paho-mqtt' },
  celery: {
    files: ['python3'],
    probe: ['-c', 'import boto3, celery, pycurl'],
    debian: 'python3-celery python3-boto3 python3-pycurl',
  },
  prometheus: { debian: 'prometheus' },
  promtool: { debian: 'prometheus' },
  nginx: { debian: 'nginx', conda: 'nginx' },
  haproxy: { debian: 'haproxy' },
  postgres: { debian: 'postgresql', conda: 'postgresql' },
  pgbouncer: { debian: 'pgbouncer' },
  'redis-server': { debian: 'redis-server', conda: 'redis-server' },
  bun: { conda: 'bun', tier: 'nightly' },
  deno: { conda: 'deno', tier: 'nightly' },
  minio: { conda: 'minio-server' },
  weed: { conda: 'seaweedfs' },
  helm: { conda: 'kubernetes-helm' },
  kubectl: { conda: 'kubernetes-client', tier: 'nightly' },
  'kube-apiserver': { conda: 'kubernetes-server', tier: 'nightly' },
  'kube-controller-manager': { conda: 'kubernetes-server', tier: 'nightly' },
}

/** The folder in the checkout for packages of conda-forge. */
export const CONDA_FOLDER: string = fileURLToPath(new URL('../../../node_modules/.cache/gomq-conda', import.meta.url))

/** Debian has a folder for each version of PostgreSQL. */
const POSTGRES = '/usr/lib/postgresql'
const postgresFolders = () =>
  existsSync(POSTGRES) ? readdirSync(POSTGRES).map((each) => join(POSTGRES, each, 'bin')) : []

/** The `PATH` of tests. Debian puts servers into /usr/sbin, which only root has in its `PATH`. */
export const PROGRAMS_PATH: string = [process.env['PATH'], '/usr/sbin', join(CONDA_FOLDER, 'env/bin')].join(delimiter)

/** The file of a program; undefined if it is not installed. */
export function pathOf(name: ProgramName): string | undefined {
  const { files = [name], probe } = PROGRAMS[name]
  return files
    .flatMap((file) => [...PROGRAMS_PATH.split(delimiter), ...postgresFolders()].map((folder) => join(folder, file)))
    .find((path) => existsSync(path) && (probe === undefined || spawnSync(path, probe).status === 0))
}

/** Why a program cannot be started, as the reason to skip a test; undefined if it is installed. */
export function missing(name: ProgramName): string | undefined {
  if (pathOf(name) !== undefined) return undefined
  const { debian, conda } = PROGRAMS[name]
  const sources = [
    debian && `'apt-get install ${debian}' as root`,
    conda && `'${conda}' of conda-forge, with micromamba`,
  ]
  return `${name} is not installed (${sources.filter(Boolean).join(', or ')})`
}
