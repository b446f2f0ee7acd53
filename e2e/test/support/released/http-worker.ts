import type { RunningBroker } from './hosted-broker.js'

/** A call of an HTTP worker. @returns the items of the answer */
export async function post({ httpUrl }: RunningBroker, call: string, fields: object): Promise<{ receipt: string }[]> {
  const headers = { 'content-type': 'application/json' }
  const answer = await fetch(`${httpUrl}/v1/groups/${call}`, { method: 'POST', headers, body: JSON.stringify(fields) })
  if (!answer.ok) throw new Error(await answer.text())
  return ((await answer.json()) as { items: { receipt: string }[] }).items
}
