import { oneOf, text } from '../field.js'
import { type Listing, PAGE_BY_NAME, page } from '../listing.js'
import type { Converted, NoInput, Operation } from '../operation.js'
import { type Amount, amount } from '../parts/amount.js'
import { accountName } from '../parts/permissions.js'
import { count, nullable, object, optional, string } from '../shape.js'
import { parseDuration } from '../units.js'

/** A token, with which HTTP requests have a user's permissions. */
export interface TokenInfo {
  readonly user: string
  readonly name: string
  /** In milliseconds since 1970; null: never. */
  readonly expiresAt: number | null
  /** The secret. It is shown only when the token is made. */
  readonly token?: string
}

/** A token that was just made. */
export interface AddedToken extends TokenInfo {
  /** With `sqs`: the access key id. The secret access key is `token`. */
  readonly accessKeyId?: string
}

const TOKEN_SHAPES = {
  user: string(),
  name: string(),
  expiresAt: nullable(count('Milliseconds since 1970; null: never.')),
  token: optional(string('For the header `Authorization: Bearer`; it is shown only this once.')),
}

const TOKEN = object<TokenInfo>(TOKEN_SHAPES)

export const listTokens: Listing<NoInput, TokenInfo> = {
  method: 'GET',
  path: '/v1/tokens',
  permission: 'user',
  summary: 'Tokens by user and name; users who are not administrators see only their own.',
  input: PAGE_BY_NAME,
  answer: { description: 'A page of them.', shape: page(TOKEN) },
}

/** A token to make. */
export interface NewToken {
  /** What the token is for; it is revoked by this name. */
  readonly name: string
  /** By default the user that makes it. */
  readonly user?: string | undefined
  /** Milliseconds, or a duration such as `'90d'`; by default it never expires. */
  readonly lifetimeMs?: Amount | undefined
  /** Whether to make an access key id for SQS clients too. It needs a broker with `--sqs-secret`. */
  readonly sqs?: boolean | undefined
}

export const addToken: Operation<NewToken, AddedToken, Converted<NewToken, 'lifetimeMs'>> = {
  method: 'POST',
  path: '/v1/tokens',
  permission: 'login',
  summary: "Creates a token that gives HTTP requests a user's permissions.",
  input: {
    name: accountName('What the token is for; it is revoked by this name.'),
    user: text(1024, "The token's user; by default the caller."),
    lifetimeMs: amount(
      1,
      parseDuration,
      "a duration such as '90d', or milliseconds",
      'Time after which the token expires.',
    ),
    sqs: oneOf([true, false], 'Whether to make an access key id for SQS clients too.', false),
  },
  example: '{"name": ...}',
  answer: {
    description: 'The token.',
    shape: object<AddedToken>({
      ...TOKEN_SHAPES,
      accessKeyId: optional(string('With `sqs`. The secret access key is `token`.')),
    }),
  },
  problems: [404, 409, 507],
}

export const revokeToken: Operation<Pick<NewToken, 'name' | 'user'>, TokenInfo> = {
  method: 'DELETE',
  path: '/v1/tokens',
  permission: 'user',
  summary: 'Revokes a token.',
  input: {
    name: accountName('The name.'),
    user: text(1024, 'The user that owns the token; by default the user of the request.'),
  },
  answer: { description: 'The token as it was.', shape: TOKEN },
  problems: [404, 507],
}
