import type { User } from '../../src/state/users/user.js'
import { NATIVE } from './engine-bench.js'
import { JobBench } from './job-bench.js'

/** The permissions of a user who may do everything with the topics below a name. */
export const team = (name: string): Partial<User> => ({
  publish: [`${name}/#`],
  subscribe: [`${name}/#`],
  administer: [`${name}/#`],
})

/** The connection of the administrator `root`. */
export const ROOT = 100

/** A {@link JobBench} with users. The first has the connection 1, the second 2, and so on. */
export function teamBench(
  users: Readonly<Record<string, Partial<User>>>,
  init?: ConstructorParameters<typeof JobBench>[0],
): JobBench {
  const bench = new JobBench(init)
  const all: typeof users = { root: { publish: ['#'], subscribe: ['#'], administer: ['#'] }, ...users }
  for (const [i, [name, permissions]] of Object.entries(all).entries()) {
    const user = { name, secret: name, roles: [], publish: [], subscribe: [], administer: [], ...permissions }
    bench.changeUsers({ kind: 'addUser', user })
    bench.connectAs(name, i || ROOT, name, { features: NATIVE })
    bench.take(i || ROOT)
  }
  return bench
}
