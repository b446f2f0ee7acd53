import { type JSX, render } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import { Notice, OldNotice } from './notice.js'
import { NewPassword } from './pages/new-password.js'
import { OverviewPage } from './pages/overview-page.js'
import { SignInPage } from './pages/sign-in-page.js'
import { signedInUser, signInState } from './session.js'
import { signOut } from './sign-in.js'
import { useShared } from './use-shared.js'
import { showDirectionControls } from './visible-controls.js'
import { pageUrl, partsOfUrl, placeOf } from './words.js'

/** The pages of the navigation, by the first part of their address. */
const PAGES = [
  ['', 'Overview'],
  ['queues', 'Queues'],
  ['topics', 'Topics'],
  ['messages', 'Messages'],
  ['groups', 'Groups'],
  ['schedules', 'Schedules'],
  ['clients', 'Clients'],
  ['policies', 'Policies'],
  ['disk', 'Disk'],
  ['users', 'Users'],
  ['cluster', 'Cluster'],
] as const

/** Any page but the overview. They are loaded when the first of them is opened. */
function LatePage({ hash }: { readonly hash: string }): JSX.Element | null {
  const [pages, setPages] = useState<typeof import('./pages.js') | 'failed'>()
  useEffect(() => void import('./pages.js').then(setPages, () => setPages('failed')), [])
  useEffect(focusLostPage, [pages])
  if (pages === 'failed') return <p class="bad">The page could not be loaded. Reload it.</p>
  return pages?.pageAt(hash) ?? null
}

function Console(): JSX.Element {
  const [hash, setHash] = useState(location.hash)
  const signIn = useShared(signInState)
  const search = useRef<HTMLInputElement>(null)
  useEffect(() => {
    const handleHash = ({ oldURL, newURL }: HashChangeEvent) => {
      setHash(location.hash)
      // A new query is another filter of the same page.
      if (oldURL.replace(/(#.*?)\?.*/, '$1') === newURL.replace(/(#.*?)\?.*/, '$1')) return setTimeout(focusLostPage)
      scrollTo(0, 0)
      // Screen readers and the keyboard continue at the new page.
      return setTimeout(focusPage)
    }
    const handleKey = (event: KeyboardEvent) => {
      const isTyping = event.target instanceof HTMLElement && event.target.matches('input, select, textarea')
      if (event.key !== '/' || isTyping || event.ctrlKey || event.metaKey || event.altKey) return
      event.preventDefault()
      search.current?.focus()
    }
    addEventListener('hashchange', handleHash)
    addEventListener('keydown', handleKey)
    return () => {
      removeEventListener('hashchange', handleHash)
      removeEventListener('keydown', handleKey)
    }
  }, [])
  if (signIn === 'needed' || signIn === 'ended') return <SignInPage hasEnded={signIn === 'ended'} />
  const [first = ''] = partsOfUrl(hash)
  const current = first === 'jobs' ? 'queues' : first
  const user = signedInUser()
  const find = (event: Event) => {
    event.preventDefault()
    const place = placeOf(search.current?.value ?? '')
    if (place !== undefined) location.hash = place
  }
  return (
    <>
      <button type="button" class="skip" onClick={focusPage}>
        Skip to content
      </button>
      <nav aria-label="Console">
        <b>GoMQ</b>
        {PAGES.map(([page, label]) => (
          <a
            key={page}
            href={pageUrl(...(page === '' ? [] : [page]))}
            aria-current={page === current ? 'page' : undefined}
          >
            {label}
          </a>
        ))}
        {user !== undefined && (
          <small>
            {user}{' '}
            <button type="button" class="plain" onClick={() => void signOut()}>
              Sign out
            </button>
          </small>
        )}
      </nav>
      <main>
        <search>
          <form class="top" onSubmit={find}>
            <input ref={search} placeholder="Find a job, order, key, queue or topic" aria-label="Find" />
            <kbd>/</kbd>
          </form>
        </search>
        <OldNotice />
        <NewPassword />
        {current === '' ? <OverviewPage /> : <LatePage hash={hash} />}
        <Notice />
      </main>
    </>
  )
}

function focusPage(): void {
  document.querySelector('h1')?.focus()
}

function focusLostPage(): void {
  if (document.activeElement === document.body) document.querySelector('h1')?.focus({ preventScroll: true })
}

showDirectionControls()
render(<Console />, document.body)
