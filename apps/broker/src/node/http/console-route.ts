import { createHash } from 'node:crypto'
import { lateModule } from './late-module.js'
import type { Route } from './route.js'

/** Paths of the console, which each broker of a cluster answers itself. */
export const CONSOLE_PATHS: readonly string[] = ['/', '/console.css', '/console.js', '/pages.js', '/plot.js']

/** `GET /`: the web console. Its files are static; it gets its data from the other routes. */
export function consoleRoute(): Route {
  const files = lateModule(() => import('@gomq/console'))
  return {
    method: 'GET',
    paths: CONSOLE_PATHS,
    permission: 'open',
    summary: 'The web console. It is the same for everybody; what it shows comes from the other resources.',
    answers: { 200: { description: 'A page.', contentType: 'text/html', schema: { type: 'string' } } },
    handle: async (request, reply) => {
      const path = request.url.split('?', 1)[0]
      const { contentType, text } = (await files()).CONSOLE_FILES.find((file) => file.path === path)!
      return reply
        .headers({
          'content-security-policy': securityPolicyOf(text),
          'x-content-type-options': 'nosniff',
          'referrer-policy': 'no-referrer',
          'cache-control': 'no-cache',
        })
        .type(contentType)
        .send(text)
    },
  }
}

/** The page loads everything from this broker, runs only its own script, and no other site may show it in a frame. */
function securityPolicyOf(file: string): string {
  const inline = /^ *<script>(.*?)<\/script>/ms.exec(file)?.[1]
  const hash = inline === undefined ? '' : ` 'sha256-${createHash('sha256').update(inline).digest('base64')}'`
  return `default-src 'none'; script-src 'self'${hash}; style-src 'self'; img-src data:; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'`
}
