import type { SourceFile } from './source-file.js'

/**
 * Folders with pure code: synchronous, without clock, random numbers or IO. Everything that they import must be pure,
 * too.
 */
export const PURE_FOLDERS: readonly RegExp[] = [
  /^packages\/protocol\/src\/(?!node\/)/,
  /^packages\/api\/src\//,
  /^packages\/engine\/src\//,
  /^packages\/mqtt\/src\//,
  /^packages\/client\/src\/session\//,
  /^packages\/storage\/src\/format\//,
  /^packages\/cluster\/src\/core\//,
]

/** Folders that may import `node:*` and use the globals of Node.js. */
export const NODE_FOLDERS: readonly RegExp[] = [
  /^packages\/(postgres|sqs)\/src\//,
  /^(packages|apps)\/[^/]+\/src\/node\//,
  /^(packages|apps)\/[^/]+\/test\//,
  /^apps\/gomqctl\/src\//,
  /^sim\/(src\/(node\/|main\.ts$)|test\/)/,
  /^(bench|e2e|tools)\//,
]

/**
 * The packages of this repository that the source of each package may import. Only private packages may import apps.
 */
export const ALLOWED_IMPORTS: { readonly [home: string]: readonly string[] } = {
  'packages/protocol': [],
  'packages/api': ['@gomq/protocol'],
  'packages/storage': ['@gomq/protocol'],
  'packages/engine': ['@gomq/protocol'],
  'packages/mqtt': ['@gomq/protocol'],
  'packages/sqs': ['@gomq/protocol', '@gomq/api'],
  'packages/client': ['@gomq/protocol', '@gomq/api'],
  // The cluster defines the log that it needs as an interface, which storage implements.
  'packages/cluster': ['@gomq/protocol'],
  'apps/broker': [
    '@gomq/protocol',
    '@gomq/api',
    '@gomq/storage',
    '@gomq/engine',
    '@gomq/cluster',
    '@gomq/mqtt',
    '@gomq/sqs',
    '@gomq/console',
  ],
  // Applications use this package together with the client. Its testing module starts a broker.
  'packages/nestjs': ['@gomq/client', '@gomq/broker'],
  'packages/postgres': ['@gomq/protocol', '@gomq/client'],
  // The console runs in browsers, and calls the broker over HTTP.
  'apps/console': ['@gomq/protocol', '@gomq/api'],
  // The log commands work on a data directory without a broker, with the library in `storage/src/inspection`. The
  // engine's state tells them which delayed messages still wait.
  'apps/gomqctl': ['@gomq/protocol', '@gomq/api', '@gomq/client', '@gomq/storage', '@gomq/engine'],
}

/** The engine's source. */
export const ENGINE = 'packages/engine/src/'

/** Every folder and file at the top of {@link ENGINE}. Each may import only itself and those that follow it. */
export const LAYERS: readonly string[] = [
  'testing/',
  'index.ts',
  'engine.ts',
  'packet-router.ts',
  'commands.ts',
  'engine-parts.ts',
  'users/',
  'retention/',
  'listing/',
  'schedules/',
  'requests/',
  'sessions/',
  'jobs/',
  'groups/',
  'dedupe/',
  'delays/',
  'publishing/',
  'context/',
  'job-table/',
  'calls/',
  'memory/',
  'connections/',
  'delivery/',
  'log/',
  'engine-options.ts',
  'time/',
  'outbox.ts',
  'access/',
  'records/',
  'state/',
  'collections/',
  'limits.ts',
]

/**
 * Frameworks that several files may import, each with the paths of those files. Any other dependency may be imported by
 * only one file.
 */
export const SHARED_DEPENDENCIES: { readonly [dependency: string]: RegExp } = {
  opentelemetry: /^packages\/client\/src\/node\/otel[./]/,
  fastify: /^apps\/broker\/src\/node\/http\//,
  commander: /^apps\/gomqctl\/src\//,
  nestjs: /^packages\/nestjs\/src\//,
  rxjs: /^packages\/nestjs\/src\//,
  preact: /^apps\/console\/src\//,
}

/** Whether the file belongs to the pure code. */
export function isPure(file: SourceFile): boolean {
  return PURE_FOLDERS.some((folder) => folder.test(file.path))
}

/** Whether the file may import `node:*`. */
export function mayUseNode(file: SourceFile): boolean {
  return NODE_FOLDERS.some((folder) => folder.test(file.path))
}

/** Whether the file is part of a published package or app. */
export function isShipped(file: SourceFile): boolean {
  return file.home in ALLOWED_IMPORTS && file.inner.startsWith('src/')
}

/** Whether the file is an entry point of a package. Only entry points may re-export. */
export function isEntryPoint(file: SourceFile): boolean {
  return /^src\/(node\/|archive\/)?((testing\/|admin\/)?index|internal|microservices)\.ts$/.test(file.inner)
}
