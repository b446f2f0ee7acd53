import { once } from 'node:events'
import * as http from 'node:http'
import * as https from 'node:https'
import { buffer } from 'node:stream/consumers'
import { OIDC_TIMEOUT_SEC } from '../../../limits.js'

/** A request to the provider. Its body is a form or text. */
interface ProviderRequest {
  readonly method: string
  readonly headers: Record<string, string>
  readonly body?: unknown
  readonly signal?: AbortSignal
}

/**
 * Fetches through an HTTP proxy. `fetch` has a proxy only for the whole process, but an agent of `node:http` has its
 * own. It follows no redirects.
 * @throws TypeError  as `fetch` does, with the cause
 */
export async function fetchThrough(
  proxy: URL,
  url: URL,
  { method, headers, body, signal }: ProviderRequest,
): Promise<Response> {
  const { Agent, request } = url.protocol === 'https:' ? https : http
  const proxyEnv = { HTTP_PROXY: proxy.href, HTTPS_PROXY: proxy.href }
  // The signal does not close a connection that waits for its tunnel, so the agent has a timeout too.
  const agent = new Agent({ proxyEnv, timeout: OIDC_TIMEOUT_SEC * 1000 })
  try {
    const sent = request(url, { method, headers, signal, agent })
    // An error after the head of the answer also ends its body.
    sent.on('error', () => undefined).end(body?.toString())
    const [answer] = (await once(sent, 'response', signal && { signal })) as [http.IncomingMessage]
    const bytes = await buffer(answer)
    const fields = Object.entries(answer.headers).map(([name, value]): [string, string] => [name, String(value)])
    return new Response(bytes.length > 0 ? bytes : null, { status: answer.statusCode!, headers: fields })
  } catch (error) {
    // The error of a refused tunnel quotes the proxy's URL, which may hold a password.
    const { statusCode } = error as { statusCode?: number }
    const cause = statusCode === undefined ? error : new Error(`the proxy answers with status ${statusCode}`)
    throw new TypeError('fetch failed', { cause: signal?.reason ?? cause })
  } finally {
    agent.destroy()
  }
}
