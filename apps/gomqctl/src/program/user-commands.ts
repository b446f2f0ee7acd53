import { type Command, Option } from 'commander'
import type { ListName } from '../commands/lists.js'
import type { AddOptions, Grants, LoginOptions, UserRequest } from '../commands/users.js'
import { addListSubcommand } from './command-tree.js'
import { parseAgeMs, parseFilter } from './options.js'
import { userPath } from './user-path.js'

/** The functions that the commands call. */
export interface UserActions {
  lists(name: ListName): Promise<void>
  users(request: UserRequest): Promise<void>
  importUsers(file: string, grants: Grants): Promise<void>
}

/** Adds `users`, `roles` and `tokens`. */
export function addUserCommands(program: Command, actions: UserActions): void {
  const users = program.command('users').description('manage users and their permissions, over HTTP')
  addListSubcommand(users, 'print the users', () => actions.lists('users'))
  users
    .command('anonymous')
    .description('print the connected clients that name no user')
    .action(() => actions.lists('anonymous clients'))
  withGrants(withLogin(users.command('add')))
    .description('add a user; the first one needs --admin, and is added on the machine of the broker')
    .argument('<user>')
    .option('--admin', 'an administrator, who may do everything')
    .option(
      '--keep-anonymous',
      'clients that name no user can connect as before, until you remove the user anonymous, which is added too',
    )
    .addOption(role())
    .action((name: string, options: AddOptions) => actions.users({ action: 'add', name, options }))
  withGrants(users.command('set'))
    .description('change what a user may do; only the given settings are replaced')
    .argument('<user>')
    // Added before `--no-role`. Otherwise commander would make the value true when neither option is given.
    .addOption(role())
    .option('--no-publish', 'it may publish only what its roles allow')
    .option('--no-subscribe', 'it may read only what its roles allow')
    .option('--no-administer', 'it may administer only what its roles allow')
    .option('--no-deny', 'only its roles deny it topics')
    .option('--no-role', 'it has no roles any more')
    .option('--admin', 'an administrator, who may do everything')
    .action((name: string, options: Grants & { admin?: boolean }) => actions.users({ action: 'set', name, options }))
  withLogin(users.command('passwd'))
    .description(
      'change the password of a user, your own too; clients that used the old one are disconnected, and the tokens of the user end',
    )
    .argument('<user>')
    .option(
      '--keep-old <time>',
      'time for which the old password is accepted, too: 24h; connected clients stay',
      parseAgeMs,
    )
    .action((name: string, options: LoginOptions & { keepOld?: number }) =>
      actions.users({ action: 'passwd', name, options }),
    )
  users
    .command('remove')
    .aliases(['rm', 'delete'])
    .description('remove a user with its tokens and sessions; its clients are disconnected')
    .argument('<user>')
    .action((name: string) => actions.users({ action: 'remove', name }))

  withGrants(users.command('import'))
    .description("add the users of one of Mosquitto's password files, with their passwords")
    .argument('<file>', 'such as /etc/mosquitto/passwd', userPath)
    .addOption(role())
    .action((file: string, grants: Grants) => actions.importUsers(file, grants))

  const roles = program.command('roles').description('give permissions a name, for several users')
  addListSubcommand(roles, 'print the roles', () => actions.lists('roles'))
  withGrants(roles.command('set'))
    .description('set what a role may do, replacing its previous permissions')
    .argument('<role>')
    .action((name: string, options: Grants) => actions.users({ action: 'setRole', name, options }))
  roles
    .command('remove')
    .aliases(['rm', 'delete'])
    .description('remove a role; users that have it lose its permissions')
    .argument('<role>')
    .action((name: string) => actions.users({ action: 'removeRole', name }))

  const tokens = program.command('tokens').description('let programs log in over HTTP without a password')
  addListSubcommand(tokens, 'print the tokens by name', () => actions.lists('tokens'))
  tokens
    .command('add')
    .description('make a token and print it, this once')
    .argument('<token>', 'what it is for')
    .addOption(owner())
    .option('--expires <time>', 'time after which it ends: 12h, 90d', parseAgeMs)
    .action((name: string, options: { user?: string; expires?: number }) =>
      actions.users({ action: 'addToken', name, options }),
    )
  tokens
    .command('revoke')
    .aliases(['rm', 'remove', 'delete'])
    .description('revoke a token, which can no longer be used')
    .argument('<token>')
    .addOption(owner())
    .action((name: string, { user }: { user?: string }) => actions.users({ action: 'revokeToken', name, user }))
}

function withGrants(command: Command): Command {
  const filters = (flag: string, what: string) =>
    new Option(`--${flag} <filter>`, `${what}, may be repeated`).argParser(
      // `others` is false if the `--no-` option was given before this one.
      (text: string, others: string[] | false = []) => [...(others || []), parseFilter(text)],
    )
  return command
    .addOption(
      filters('publish', 'topics that it may publish to; %u is the user, %c the client id, which each client chooses'),
    )
    .addOption(filters('subscribe', 'topics that it may read'))
    .addOption(filters('administer', 'topics that it may remove and set policies for'))
    .addOption(filters('deny', 'topics that it may neither publish to nor read, whatever else allows it'))
}

function withLogin(command: Command): Command {
  return command
    .option('--new-password-file <file>', 'file with the new password, in place of a prompt or standard input')
    .option('--generate', 'let the broker make a password and print it: best for devices')
    .option('--certificate', 'no password: the user logs in with a certificate that has its name')
}

function role(): Option {
  return new Option(
    '--role <role>',
    'role of the user, may be repeated; monitor is built in, and allows reading metrics, cluster, groups and subscriptions',
  ).argParser((text: string, others: string[] | false = []) => [...(others || []), text])
}

function owner(): Option {
  return new Option('--user <user>', 'user that owns the token (default: you)')
}
