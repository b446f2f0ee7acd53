import { readFileSync, realpathSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { pathOf } from '@gomq/test-support/node'
import { nodeProgram } from '../../processes/node-program.js'

const ROOT = resolve(import.meta.dirname, '../../../../..')

/** What stands for an image: folders of this machine, and the image's settings. */
export interface Image {
  /** Folders of this machine, by their path in the container. */
  readonly folders: Readonly<Record<string, string>>
  /** Targets of symbolic links, by their path in the container. */
  readonly links: Readonly<Record<string, string>>
  readonly env: Readonly<Record<string, string>>
  readonly entrypoint: readonly string[]
  readonly user: number
}

/** The image of a reference such as `registry.example.com/gomq:1.0`. @throws for an image that has no stand-in */
export function imageOf(reference: string): Image {
  const name = basename(reference).replace(/[:@].*/, '')
  if (name === 'gomq') return brokerImage()
  if (name === 'etcd') return imageWith([pathOf('etcd')!, pathOf('etcdctl')!])
  if (name === 'minio') return imageWith([pathOf('minio')!])
  throw new Error(`the image ${reference} has no stand-in`)
}

/** The built checkout at the paths of the Dockerfile, with the Dockerfile's `ENV` and `ENTRYPOINT`. */
function brokerImage(): Image {
  const dockerfile = readFileSync(join(ROOT, 'apps/broker/Dockerfile'), 'utf8').replaceAll('\\\n', ' ')
  const variables = [...dockerfile.matchAll(/^ENV (.*)/gm)].flatMap((line) => line[1]!.split(/\s+/))
  const { folders, links } = imageWith([nodeProgram()])
  return {
    folders: { ...folders, [ROOT]: ROOT },
    links: {
      ...links,
      '/broker': join(ROOT, 'apps/broker'),
      '/gomqctl': join(ROOT, 'apps/gomqctl'),
      '/usr/local/bin/gomqctl': '/gomqctl/bin/gomqctl.js',
    },
    env: { PATH: '/usr/local/bin:/usr/bin:/bin', ...Object.fromEntries(variables.map((each) => each.split('='))) },
    entrypoint: JSON.parse(/^ENTRYPOINT (.*)/m.exec(dockerfile)![1]!),
    user: 1000,
  }
}

/** An image with these programs in its `PATH`, and no shell there. A program may need libraries beside its `bin`. */
function imageWith(programs: readonly string[]): Image {
  const [folders, links]: [Record<string, string>, Record<string, string>] = [{}, {}]
  for (const program of programs) {
    const [name, file] = [basename(program), realpathSync(program)]
    const prefix = dirname(dirname(file))
    folders[`/programs/${name}`] = prefix
    links[`/usr/local/bin/${name}`] = join('/programs', name, file.slice(prefix.length))
  }
  return {
    folders,
    links,
    env: { PATH: '/usr/local/bin', ETCD_UNSUPPORTED_ARCH: process.arch },
    entrypoint: [],
    user: 0,
  }
}
