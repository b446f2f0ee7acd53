import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'

/** Names a built checkout whose broker and client are measured. `--against` sets it for each measurement. */
export const BUILD_VARIABLE = 'GOMQ_BENCH_BUILD'

/** The checkout that {@link BUILD_VARIABLE} names; undefined: it is not set. */
export const OTHER_BUILD: string | undefined = process.env[BUILD_VARIABLE]

const inBuild = (path: string) => OTHER_BUILD && pathToFileURL(join(OTHER_BUILD, path)).href

/** URLs of the entry points of the measured broker and client. */
export const BROKER_URL: string = inBuild('apps/broker/dist/index.js') ?? import.meta.resolve('@gomq/broker')
export const CLIENT_URL: string = inBuild('packages/client/dist/node/index.js') ?? import.meta.resolve('@gomq/client')

/** The path of the measured gomqctl. */
export const GOMQCTL: string = fileURLToPath(new URL('../../gomqctl/bin/gomqctl.js', BROKER_URL))
