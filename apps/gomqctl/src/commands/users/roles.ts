import type { Command } from 'commander'
import { addAdminCommand, addCommand, addListCommand } from '../../program/command.js'
import { makeChange } from '../../program/planned-change.js'
import {
  liftsDenial,
  PERMISSION_COLUMNS,
  type PermissionOptions,
  permissionsOf,
  withPermissionOptions,
} from './permissions.js'

/** Adds `roles`. */
export function addRoles(program: Command): void {
  const roles = addCommand(program, 'roles', {
    description: 'manage roles: named sets of permissions',
    needs: null,
    help: `
Examples:
  gomqctl roles set device --publish 'devices/%u/#' --subscribe 'commands/%u/#'
  gomqctl users add device-7 --generate --role device

%u stands for the name of the user and %c for the client id: one role serves all devices.
`,
  })
  addListCommand(roles, 'list', {
    noun: 'roles',
    operation: 'listRoles',
    aliases: ['ls'],
    description: 'print the roles',
    permissionRemark: 'only administrators see roles other than their own',
    columns: [['ROLE', ({ name }) => name], ...PERMISSION_COLUMNS],
  })
  const set = addAdminCommand(roles, 'set', {
    operation: 'setRole',
    description: 'create a role, or change what it may do; only the given lists are replaced',
    previews: 'and asks',
    action: async (run, name: string, options: PermissionOptions & { replace?: boolean }) => {
      await makeChange(
        run,
        'setRole',
        { name, ...permissionsOf(options), ifExists: options.replace ? undefined : 'merge' },
        { confirmation: `Set the role ${name}?`, isGrave: liftsDenial, done: () => `the role ${name} is set` },
      )
    },
  })
  withPermissionOptions(set)
    .argument('<role>')
    .option('--no-publish', "remove the role's publish permissions")
    .option('--no-subscribe', "remove the role's subscribe permissions")
    .option('--no-administer', "remove the role's administer permissions")
    .option('--no-deny', "remove the role's deny rules")
    .option('--replace', 'remove the permissions that you leave out; deny rules stay')
  addAdminCommand(roles, 'remove', {
    operation: 'deleteRole',
    aliases: ['rm', 'delete'],
    description: 'remove a role; its users lose its permissions, and also its deny rules',
    previews: 'and asks',
    action: (run, name: string) =>
      makeChange(
        run,
        'deleteRole',
        { name },
        { confirmation: `Remove the role ${name}?`, isGrave: liftsDenial, done: () => `the role ${name} is removed` },
      ),
  }).argument('<role>')
}
