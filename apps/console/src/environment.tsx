import type { JSX } from 'preact'
import { useEffect } from 'preact/hooks'
import { call } from './broker.js'
import { usePolled } from './poll.js'
import { SharedState } from './shared-state.js'

/** The broker's `--environment`; undefined: it has none, or has not answered yet. */
export const environmentName: SharedState<string | undefined> = new SharedState<string | undefined>(undefined)

/** Names the environment above every page. It polls, because a forwarded port may lead to another broker later. */
export function EnvironmentBanner(): JSX.Element | null {
  const name = usePolled(call('getVersion', {})).answer?.environment
  useEffect(() => {
    environmentName.set(name)
    return () => environmentName.set(undefined)
  }, [name])
  if (name === undefined) return null
  return (
    <aside class="environment" aria-label="Environment">
      {name}
    </aside>
  )
}
