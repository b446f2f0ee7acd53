import { type JSX, render } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { EnvironmentBanner } from './environment.js'
import { Navigation } from './navigation.js'
import { Notice, OldNotice } from './notice.js'
import { pressOnce } from './one-press.js'
import { OverviewPage } from './pages/overview-page.js'
import { focusLostPage, keepFieldFocus, rememberLinks, returnToLink } from './place.js'
import { signedInUser, signInState } from './session.js'
import { finishSingleSignOn, isBackFromProvider } from './single-sign-on.js'
import { useShared } from './use-shared.js'
import { Secrets } from './users/secrets.js'
import { SignInPage, signInError } from './users/sign-in-page.js'
import { showDirectionControls } from './visible-controls.js'
import { partsOfUrl } from './words.js'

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
  useEffect(() => {
    const handleHash = ({ oldURL, newURL }: HashChangeEvent) => {
      setHash(location.hash)
      // A new query is another filter of the same page.
      if (oldURL.replace(/(#.*?)\?.*/, '$1') === newURL.replace(/(#.*?)\?.*/, '$1')) return keepFieldFocus()
      scrollTo(0, 0)
      returnToLink()
      // Screen readers and the keyboard continue at the new page.
      return setTimeout(() => focusPage({ preventScroll: true }))
    }
    addEventListener('hashchange', handleHash)
    return () => removeEventListener('hashchange', handleHash)
  }, [])
  if (signIn === 'needed' || signIn === 'ended') return <SignInPage hasEnded={signIn === 'ended'} />
  return (
    <>
      <button type="button" class="skip" onClick={() => focusPage()}>
        Skip to content
      </button>
      <EnvironmentBanner />
      <Navigation hash={hash} />
      <main>
        <OldNotice />
        <Secrets />
        {partsOfUrl(hash).length === 0 ? <OverviewPage /> : <LatePage hash={hash} />}
        <Notice />
      </main>
    </>
  )
}

function focusPage(options?: FocusOptions): void {
  document.querySelector('h1')?.focus(options)
}

showDirectionControls()
pressOnce()
rememberLinks()
const show = () => render(<Console />, document.body)
if (isBackFromProvider()) {
  render(<main class="sign-in">Signing in…</main>, document.body)
  void finishSingleSignOn()
    .catch((error) => {
      signInError.set(error)
      // The user `anonymous` would get the overview, and not the reason.
      if (signedInUser() === undefined) signInState.set('needed')
    })
    .then(show)
} else show()
