import { type Command, Option } from 'commander'
import { timeCell } from '../../output/lists.js'
import { print } from '../../output/output.js'
import { addAdminCommand, addCommand, addListCommand } from '../../program/command.js'
import { parseAgeMs } from '../../program/options.js'

/** Adds `tokens`. */
export function addTokens(program: Command): void {
  const tokens = addCommand(program, 'tokens', {
    description: 'let applications log in over HTTP without a password',
    needs: null,
    help: `
Examples:
  gomqctl tokens add deploy --user billing --expires 90d
  curl -H "Authorization: Bearer $TOKEN" ...
  gomqctl tokens revoke deploy --user billing
`,
  })
  addListCommand(tokens, 'list', {
    noun: 'tokens',
    operation: 'listTokens',
    aliases: ['ls'],
    description: 'print the tokens by name',
    permissionRemark: 'only administrators see the tokens of other users',
    columns: [
      ['USER', ({ user }) => user],
      ['TOKEN', ({ name }) => name],
      ['EXPIRES', ({ expiresAt }) => timeCell(expiresAt) ?? 'never'],
    ],
  })
  addAdminCommand(tokens, 'add', {
    operation: 'addToken',
    description: 'create a token and print it; it cannot be shown again',
    action: async (
      { call, report, globals },
      name: string,
      { user, expires, sqs }: { user?: string; expires?: number; sqs?: true },
    ) => {
      const made = await call({ name, user, lifetimeMs: expires, sqs })
      const text = `the token ${name} is made; any program that has it can act as ${made.user}, and it is shown only this once`
      await report(text, made)
      const shown = sqs ? `AWS_ACCESS_KEY_ID=${made.accessKeyId}\nAWS_SECRET_ACCESS_KEY=${made.token}` : made.token
      if (!globals.json) await print(`${shown}\n`)
    },
  })
    .argument('<token>', 'a name for the token')
    .addOption(ownerOption())
    .option('--expires <time>', 'lifetime of the token: 12h, 90d', parseAgeMs)
    .option('--sqs', 'print it as an access key for SQS clients')
  addAdminCommand(tokens, 'revoke', {
    operation: 'revokeToken',
    aliases: ['rm', 'remove', 'delete'],
    description: 'revoke a token',
    permissionRemark: "only an administrator may revoke another user's",
    action: async ({ call, report }, name: string, { user }: { user?: string }) =>
      report(`the token ${name} is revoked`, await call({ name, user })),
  })
    .argument('<token>')
    .addOption(ownerOption())
}

function ownerOption(): Option {
  return new Option('--user <user>', 'user that owns the token (default: you)')
}
