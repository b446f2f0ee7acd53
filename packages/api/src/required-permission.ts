/**
 * The permission that a request needs if there are users:
 *
 * - `open`: none, not even a user
 * - `user`: a user; the answer shows only what that user may see
 * - `publish`, `subscribe`, `manage`: the permission to publish to, read or administer the topics of the request; the
 *   route checks it
 * - `administer`: the permission to administer everything
 * - `monitor`: the role `monitor`, or the permission to administer everything
 * - `login`: the requester must be an administrator, or must send the password of the user that the request is about;
 *   the route checks it. A token is not enough.
 * - `users`: like `administer`, but a token is not enough
 */
export type RequiredPermission =
  'open' | 'user' | 'publish' | 'subscribe' | 'manage' | 'administer' | 'monitor' | 'login' | 'users'

/** Descriptions of the permissions for the documentation. */
export const PERMISSION_WORDS: Readonly<Record<RequiredPermission, string>> = {
  open: 'none; no login is needed',
  user: 'any user; limited to what you may see or change',
  publish: 'publish to the topic',
  subscribe: 'subscribe to the topics',
  manage: 'administer the topics',
  administer: 'administer `#`',
  monitor: 'the role `monitor`, or administer `#`',
  login: 'log in as that user with its password, or administer `#`; no token',
  users: 'administer `#`; no token',
}
