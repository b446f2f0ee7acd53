/** An administrator. */
export const ROOT = { name: 'root', password: 'correct horse' } as const

/** The header with the credentials of a user. */
export function authorizationOf({ name, password }: { readonly name: string; readonly password: string }): string {
  return `Basic ${Buffer.from(`${name}:${password}`).toString('base64')}`
}

/** The options of `connect()` for a user. The broker hashes the password, which takes seconds on a busy machine. */
export function connectOptionsOf({ name, password }: { readonly name: string; readonly password: string }) {
  return { username: name, password, connectTimeoutMs: 60_000 }
}

/** Adds a user over HTTP, and returns the user's password. */
export async function addUser(
  httpUrl: string,
  user: { readonly name: string; readonly password?: string; readonly [field: string]: unknown },
  as?: { readonly name: string; readonly password: string },
): Promise<string> {
  const answer = await fetch(`${httpUrl}/v1/users`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', ...(as && { authorization: authorizationOf(as) }) },
    body: JSON.stringify(user),
  })
  const json = (await answer.json()) as { readonly password?: string; readonly detail?: string }
  if (!answer.ok) throw new Error(json.detail)
  return user.password ?? json.password!
}
