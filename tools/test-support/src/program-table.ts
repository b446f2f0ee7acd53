import type { Tier } from './tiers.js'

/** A program of another project that tests start, and the packages that contain it. */
export interface Program {
  /** The names that its file may have; by default only the program's name. */
  readonly files?: readonly string[]
  /** For Python: the modules that it must have, separated by commas. */
  readonly imports?: string
  readonly debian?: string
  readonly conda?: string
  /** A conda environment apart from the shared one, for a certain version. The program is looked for only there. */
  readonly environment?: string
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
  | 'python-oldest'
  | 'python-newest'
  | 'python-otel'
  | 'fastapi'
  | 'pip'
  | 'pytest'
  | 'ruff'
  | 'mypy'
  | 'paho'
  | 'pyjwt'
  | 'celery'
  | 'django'
  | 'django-backport'
  | 'sqlalchemy'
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
  python3: { imports: 'urllib.request', debian: 'python3', conda: 'python' },
  'python-oldest': {
    files: ['python3.10'],
    imports: 'numpy, pydantic',
    conda: 'python=3.10 numpy pydantic',
    environment: 'python-oldest',
  },
  'python-newest': { files: ['python3.15'], conda: 'python=3.15', environment: 'python-newest' },
  'python-otel': {
    files: ['python3.13'],
    imports: 'opentelemetry.sdk.trace',
    conda: 'python=3.13 opentelemetry-sdk',
    environment: 'python-otel',
  },
  fastapi: {
    files: ['python3.10'],
    imports: 'fastapi, uvicorn',
    conda: 'python=3.10 fastapi-core uvicorn',
    environment: 'python-oldest',
  },
  pip: { files: ['python3'], imports: 'pip', debian: 'python3-pip', conda: 'pip', tier: 'nightly' },
  pytest: {
    files: ['python3.14'],
    imports: 'pytest, sentry_sdk',
    conda: 'python=3.14 pytest sentry-sdk',
    environment: 'pytest',
  },
  ruff: { conda: 'ruff=0.16' },
  mypy: { conda: 'mypy=1.20' },
  paho: { files: ['python3'], imports: 'paho.mqtt.client', debian: 'python3-paho-mqtt' },
  pyjwt: {
    files: ['python3'],
    imports: 'jwt, paho.mqtt.client',
    debian: 'python3-jwt python3-paho-mqtt',
  },
  celery: {
    files: ['python3'],
    imports: 'boto3, celery, pycurl',
    debian: 'python3-celery python3-boto3 python3-pycurl',
  },
  django: {
    files: ['python3.13'],
    imports: 'django, psycopg',
    conda: 'python=3.13 django=6.0 psycopg',
    environment: 'django',
  },
  'django-backport': {
    files: ['python3.10'],
    imports: 'django_tasks, psycopg',
    conda: 'python=3.10 django=5.2 django-tasks psycopg',
    environment: 'python-oldest',
  },
  sqlalchemy: {
    files: ['python3.13'],
    imports: 'sqlalchemy, greenlet, psycopg, asyncpg, aiosqlite',
    conda: 'python=3.13 sqlalchemy greenlet psycopg asyncpg aiosqlite',
    environment: 'django',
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
