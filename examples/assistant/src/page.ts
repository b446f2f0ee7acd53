// Runs in the browser. All text of users and of the model is added as text, and never as HTML.
import type { Chunk } from './queues.js'
import type { Budget, ShownTurn } from './server.js'
import type { Decision } from './tools.js'

const RECONNECT_MS = 1000
const BUDGET_POLL_MS = 3000

const log = document.querySelector('[role=log]')!
const notice = document.querySelector('#notice')!
const budget = document.querySelector('#budget')!
const input = document.querySelector('input')!

/** The unfinished turns. Only the first has a stream, because a browser opens just six connections to a server. */
let open: { id: string; article: HTMLElement; answer: HTMLElement }[] = []
/** Each request waits for the one before it, so two quick questions arrive in order. */
let requests = load()
void watchBudget()

input.form!.addEventListener('submit', (event) => {
  event.preventDefault()
  const question = input.value
  input.value = ''
  requests = requests.then(() => send(question))
})

/** Shows the whole conversation anew, as soon as the server answers. */
async function load(): Promise<void> {
  const turns = await fetchJson<ShownTurn[]>('/turns')
  notice.textContent = turns === undefined ? 'Reconnecting…' : ''
  if (turns === undefined) return pause().then(load)
  log.replaceChildren()
  open = []
  for (const turn of turns) showTurn(turn)
}

async function send(question: string): Promise<void> {
  const turn = await fetchJson<ShownTurn>('/turns', { method: 'POST', body: question })
  notice.textContent = turn === undefined ? 'Your message may not have arrived.' : ''
  if (turn === undefined) input.value ||= question
  else showTurn(turn)
}

/** A turn that waits for the user's budget writes nothing, possibly for hours. So the page says why. */
async function watchBudget(): Promise<void> {
  const heldUntil = open.length === 0 ? undefined : (await fetchJson<Budget>('/budget'))?.heldUntil
  const time = heldUntil && new Date(heldUntil).toLocaleString([], { dateStyle: 'medium', timeStyle: 'short' })
  const text = time ? `You have used up your budget. The answer follows on ${time}.` : ''
  // A screen reader would repeat a text that is set again.
  if (budget.textContent !== text) budget.textContent = text
  setTimeout(watchBudget, BUDGET_POLL_MS)
}

function showTurn({ id, question, chunks }: ShownTurn): void {
  const [article, answer] = [element('article'), element('div', 'answer')]
  article.append(element('h2', 'question', question), answer)
  log.append(article)
  for (const chunk of chunks ?? []) showChunk(chunk, answer)
  if (chunks !== undefined) return
  article.ariaBusy = 'true'
  open.push({ id, article, answer })
  if (open.length === 1) followFirstTurn()
}

function followFirstTurn(): void {
  if (open.length === 0) return
  const { id, article, answer } = open[0]
  const events = new EventSource(`/output?${new URLSearchParams({ id })}`)
  const finish = (isDone: boolean) => {
    events.close()
    removeApprovals(answer)
    if (!isDone) answer.append(element('p', 'error', 'This answer is incomplete.'))
    article.ariaBusy = 'false'
    open.shift()
    followFirstTurn()
  }
  events.addEventListener('message', ({ data }) => showChunk(JSON.parse(data), answer))
  // A retry has discarded chunks. The valid ones follow again.
  events.addEventListener('reset', () => answer.replaceChildren())
  events.addEventListener('finished', ({ data }) => finish(JSON.parse(data).state === 'done'))
  events.addEventListener('end', ({ data }) => {
    if (!JSON.parse(data).retriable) finish(false)
  })
  // An EventSource resumes a broken stream by itself, but gives up after an error status, such as a proxy's 502.
  // A new one starts at the first chunk, so the page starts over too.
  events.addEventListener('error', () => {
    if (events.readyState === EventSource.CLOSED) requests = requests.then(pause).then(load)
  })
}

function showChunk(chunk: Chunk, answer: HTMLElement): void {
  switch (chunk.type) {
    case 'text':
      return answer.append(chunk.text)
    case 'approval':
      return answer.append(approvalOf(chunk.id, chunk.text))
    case 'result':
      // Results come when all approvals of the step are decided.
      removeApprovals(answer)
      return answer.append(element('p', 'result', chunk.text))
  }
}

function approvalOf(id: string, text: string): HTMLElement {
  const approval = element('p', 'approval', text)
  const buttonFor = (decision: Decision, label: string) => {
    const button = element('button', '', label)
    button.addEventListener('click', async () => {
      const url = `/approvals?${new URLSearchParams({ id, decision })}`
      const response = await fetch(url, { method: 'POST' }).catch(() => undefined)
      const isDecided = response?.ok || response?.status === 409
      notice.textContent = isDecided ? '' : 'Your decision may not have arrived. Try again.'
      if (isDecided) approval.replaceChildren(text)
    })
    return button
  }
  approval.append(buttonFor('approved', 'Approve'), buttonFor('refused', 'Refuse'))
  return approval
}

function removeApprovals(answer: HTMLElement): void {
  for (const approval of answer.querySelectorAll('.approval')) approval.remove()
}

function element(tag: string, className = '', textContent = ''): HTMLElement {
  return Object.assign(document.createElement(tag), { className, textContent })
}

/** Gives undefined if the request fails. */
function fetchJson<Body>(url: string, options?: RequestInit): Promise<Body | undefined> {
  return fetch(url, options)
    .then((response) => (response.ok ? response.json() : undefined))
    .catch(() => undefined)
}

function pause(): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, RECONNECT_MS))
}
