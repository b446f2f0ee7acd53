import type { JSX } from 'preact'
import { signedInUser } from '../session.js'

/** A worker to copy, for a queue that has none. */
export function WorkerExample({ queue }: { readonly queue: string }): JSX.Element {
  const user = signedInUser()
  const login = user === undefined ? '' : `, { username: ${literalOf(user)}, password: process.env.GOMQ_PASSWORD }`
  const code = `import { connect } from 'gomq'

const mq = await connect('gomq://${location.hostname}:9000'${login})

mq.queue(${literalOf(queue)}).work(async (job) => {
  console.log(job.value)
})`
  return (
    <>
      <h2>Start a worker</h2>
      <p class="sub">
        Save this as <code>worker.mjs</code> in a project that has the package <code>gomq</code>, and run{' '}
        <code>node worker.mjs</code>. 9000 is the default port for clients. Put your work into the handler: as it
        stands, it prints every job of this queue and marks it as done.
      </p>
      <pre class="copy">{code}</pre>
    </>
  )
}

function literalOf(text: string): string {
  return `'${JSON.stringify(text).slice(1, -1).replaceAll("'", "\\'")}'`
}
