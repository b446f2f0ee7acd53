import type { UserInfo, UserSettings } from '@gomq/api'
import type { Command, Option } from 'commander'
import { readPassword } from '../../connecting/connection-options.js'
import { askPassword } from '../../connecting/password-prompt.js'
import { usageError } from '../../output/exit.js'
import { printable } from '../../output/format.js'
import { print } from '../../output/output.js'
import { addAdminCommand, addCommand, addListCommand } from '../../program/command.js'
import { type GlobalOptions, parseAgeMs } from '../../program/options.js'
import { makeChange } from '../../program/planned-change.js'
import { userPath } from '../../program/user-path.js'
import { importUsers } from './import-users.js'
import {
  liftsDenial,
  listOf,
  listOption,
  PERMISSION_COLUMNS,
  type PermissionOptions,
  permissionsOf,
  withPermissionOptions,
} from './permissions.js'

/** What a user may do. A list that is not given keeps its value, or is empty for a new user. */
interface Grants extends PermissionOptions {
  readonly role?: readonly string[] | false
}

/** How a user logs in. Without any option, gomqctl prompts for a password. */
interface LoginOptions {
  readonly newPasswordFile?: string
  readonly generate?: boolean
  readonly certificate?: boolean
}

const ADMIN_HELP = 'an administrator, who may do everything'

/** Adds `users`. */
export function addUsers(program: Command): void {
  const users = addCommand(program, 'users', {
    description: 'manage users and their permissions',
    needs: null,
    help: `
Examples:
  gomqctl users add ann --admin                           the first one, on the broker's machine
  gomqctl users add device-7 --generate --publish 'devices/%u/#'
  gomqctl users list

Once there is a user, every client must log in: with --username and --password-file, or with
GOMQ_USERNAME and GOMQ_PASSWORD_FILE.
`,
  })
  addListCommand(users, 'list', {
    noun: 'users',
    operation: 'listUsers',
    aliases: ['ls'],
    description: 'print the users',
    permissionRemark: 'only administrators see other users',
    columns: [
      ['USER', ({ name }) => name],
      ['LOGIN', ({ login, isLocked }) => (isLocked ? 'locked' : login)],
      ['ROLES', ({ roles }) => roles],
      ...PERMISSION_COLUMNS,
    ],
  })
  addListCommand(users, 'anonymous', {
    noun: 'anonymous clients',
    operation: 'listAnonymousClients',
    description: 'print the connected anonymous clients',
    columns: [
      ['CLIENT', ({ clientId }) => clientId],
      ['ADDRESS', ({ remote }) => remote],
    ],
  })
  addAdd(users)
  addChanges(users)
  addAdminCommand(users, 'remove', {
    operation: 'deleteUser',
    aliases: ['rm', 'delete'],
    description: 'remove a user with its tokens and sessions; its clients are disconnected',
    previews: 'and asks',
    action: (run, name: string) =>
      makeChange(
        run,
        'deleteUser',
        { name },
        { confirmation: `Remove the user ${name}?`, done: () => `the user ${name} is removed` },
      ),
  }).argument('<user>')
  const importing = addAdminCommand(users, 'import', {
    operation: 'addUser',
    description: 'import users and passwords from a Mosquitto password file',
    help: `
Example:
  gomqctl users import /etc/mosquitto/passwd --role device

All users get the same permissions. A user that already exists is not changed.
`,
    action: (run, file: string, grants: Grants) => importUsers(run, file, grantsOf(grants)),
  })
  withPermissionOptions(importing).argument('<file>', 'such as /etc/mosquitto/passwd', userPath).addOption(roleOption())
}

function addAdd(users: Command): void {
  const add = addAdminCommand(users, 'add', {
    operation: 'addUser',
    description: 'add a user; the first one needs --admin, and is added on the machine of the broker',
    help: `
Examples:
  gomqctl users add ann --admin
  gomqctl users add ann --admin --keep-anonymous          clients without a user can still connect
  gomqctl users add billing --subscribe 'orders/#' --publish 'invoices/#' < password.txt
  gomqctl users add device-7 --generate --role device     prints the generated password
  gomqctl users add gateway --certificate --publish '#'   logs in with its certificate only

The password is asked for, or read from standard input.
`,
    action: async (run, name: string, options: Grants & LoginOptions & { keepAnonymous?: true }) => {
      const { keepAnonymous } = options
      const user = await run.call({ name, ...grantsOf(options), ...(await loginOf(name, options)), keepAnonymous })
      await run.report(`the user ${name} is added`, user)
      if (run.globals.username === undefined)
        run.reporter.hint(
          keepAnonymous
            ? "clients without a user can connect until you remove the user anonymous; 'gomqctl users anonymous' lists them"
            : `from now on every client must log in: gomqctl --username ${printable(name)} ...`,
        )
      await printPassword(user, run.globals)
    },
  })
  withPermissionOptions(withLoginOptions(add))
    .argument('<user>')
    .option('--admin', ADMIN_HELP)
    .option('--keep-anonymous', 'also add the user anonymous, so that clients can still connect without logging in')
    .addOption(roleOption())
}

function addChanges(users: Command): void {
  const set = addAdminCommand(users, 'set', {
    operation: 'changeUser',
    description: 'change what a user may do; only the given settings are replaced',
    permissionRemark: 'for permissions, an administrator',
    help: `
Example:
  gomqctl users set billing --subscribe 'orders/#' --subscribe 'refunds/#'
  gomqctl users set billing --deny 'orders/private/#'     even if its roles allow it
  gomqctl users set anonymous --subscribe 'news/#' --no-publish --no-administer

Removing a permission takes effect within a second.
`,
    previews: 'and asks',
    action: (run, name: string, grants: Grants) =>
      makeChange(
        run,
        'changeUser',
        { name, ...grantsOf(grants) },
        {
          confirmation: `Change the permissions of ${name}?`,
          isGrave: liftsDenial,
          done: () => `the permissions of ${name} are changed`,
        },
      ),
  })
  withPermissionOptions(set)
    .argument('<user>')
    // Added before `--no-role`. Otherwise commander would make the value true when neither option is given.
    .addOption(roleOption())
    .option('--no-publish', "remove the user's own publish permissions; roles still apply")
    .option('--no-subscribe', "remove the user's own subscribe permissions; roles still apply")
    .option('--no-administer', "remove the user's own administer permissions; roles still apply")
    .option('--no-deny', "remove the user's own deny rules; roles still apply")
    .option('--no-role', "remove all of the user's roles")
    .option('--admin', ADMIN_HELP)
  const passwd = addAdminCommand(users, 'passwd', {
    operation: 'changeUser',
    description: "change a password, revoke the user's tokens, and disconnect clients that used the old password",
    help: `
Examples:
  gomqctl users passwd ann
  gomqctl users passwd device-7 --generate
`,
    action: async ({ call, report, globals }, name: string, options: LoginOptions & { keepOld?: number }) => {
      const user = await call({ name, ...(await loginOf(name, options)), keepOldFor: options.keepOld })
      await report(`the password of ${name} is changed`, user)
      await printPassword(user, globals)
    },
  })
  withLoginOptions(passwd)
    .argument('<user>')
    .option(
      '--keep-old <time>',
      'keep accepting the old password for this long: 24h; clients stay connected',
      parseAgeMs,
    )
}

function withLoginOptions(command: Command): Command {
  return command
    .option('--new-password-file <file>', 'file with the new password, instead of a prompt or standard input')
    .option('--generate', 'generate a password and print it; best for devices')
    .option('--certificate', 'no password: the user logs in with a certificate that has its name')
}

function roleOption(): Option {
  return listOption(
    '--role <role>',
    'role of the user, may be repeated; monitor is built in, and allows reading metrics, cluster, groups and subscriptions',
  )
}

function grantsOf(grants: Grants): Omit<UserSettings, 'name'> {
  return { ...permissionsOf(grants), roles: listOf(grants.role) }
}

async function loginOf(name: string, options: LoginOptions): Promise<Pick<UserSettings, 'login' | 'password'>> {
  const { newPasswordFile, generate = false, certificate = false } = options
  if ([newPasswordFile !== undefined, generate, certificate].filter(Boolean).length > 1)
    throw usageError('use one of --new-password-file, --generate and --certificate')
  if (generate) return { login: 'generated' }
  if (certificate) return { login: 'certificate' }
  return { password: newPasswordFile === undefined ? await askPassword(name) : readPassword(newPasswordFile) }
}

/** Prints a password that the broker has made. With `--json` it is in the answer. */
async function printPassword({ password }: UserInfo, { json }: GlobalOptions): Promise<void> {
  if (password !== undefined && !json) await print(`${password}\n`)
}
