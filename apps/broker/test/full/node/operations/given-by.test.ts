import { expect, test } from 'vitest'
import { basic } from '../../../harness/http-client.js'
import { type Item, scene } from '../../../harness/queue-scene.js'

type Request = readonly [method: string, path: string, body?: object]
type Start = 'queued' | 'inWork' | 'retrying' | 'delayed'

const WAYS: readonly (readonly [way: string, starts: readonly Start[], request: (job: Item) => Request])[] = [
  ['its id', ['queued', 'inWork', 'delayed'], ({ id }) => ['DELETE', `/v1/jobs?id=${id}`]],
  [
    'its offset',
    ['queued', 'retrying'],
    ({ offset }) => ['PUT', '/v1/groups/cancel', { name: 'g', offsets: [offset] }],
  ],
  ['all retries', ['retrying'], () => ['PUT', '/v1/groups/cancel', { name: 'g' }]],
  ['its delayed message', ['delayed'], ({ offset }) => ['DELETE', `/v1/delayed?topic=t&offset=${offset}`]],
  ['a purge', ['queued', 'inWork', 'retrying', 'delayed'], () => ['PUT', '/v1/groups/purge', { name: 'g' }]],
  ['a seek', ['queued'], () => ['PUT', '/v1/groups/seek', { name: 'g', to: 'new' }]],
  ['deleting its group', ['queued'], () => ['DELETE', '/v1/groups?name=g']],
  ['deleting its topic', ['queued', 'inWork', 'retrying', 'delayed'], () => ['DELETE', '/v1/topics?topic=t']],
]

test.for(WAYS.flatMap(([way, starts, request]) => starts.map((start) => ({ way, start, request }))))(
  'a job that is $start keeps who has cancelled it by $way',
  async ({ start, request }) => {
    const { send, read, add, take, settle } = await scene()
    await send('PUT', '/v1/groups', { name: 'g', filters: ['t'], retry: { delaysMs: ['1h'] } })
    const id = await add({ queue: undefined, group: 'g', topic: 't', ...(start === 'delayed' && { delayMs: '1h' }) })
    const taken = start === 'inWork' || start === 'retrying' ? await take({ name: 'g' }) : undefined
    if (start === 'retrying') await settle(taken!, 'retry')
    const job = await read(`/v1/jobs?id=${id}`)
    expect(job).toMatchObject({ state: start, cancelledBy: null })
    const [method, path, body] = request(job)
    await send(method, path, body)
    const cancelledBy = 'a request over HTTP from 127.0.0.1'
    expect(await read(`/v1/jobs?id=${id}`)).toMatchObject({ state: 'cancelled', cancelledBy })
  },
)

test('only a user who may administer a job learns which user has cancelled it', async () => {
  const { send, add } = await scene()
  const id = await add()
  const [password, all] = ['a long password', ['#']]
  const [root, ann] = [basic('root', password), basic('ann', password)]
  await send('POST', '/v1/users', { name: 'root', password, publish: all, subscribe: all, administer: all })
  await send('POST', '/v1/users', { name: 'ann', password, subscribe: ['q'] }, root)
  await send('DELETE', `/v1/jobs?id=${id}`, undefined, root)
  const seenBy = async (user: object) => (await send('GET', `/v1/jobs?id=${id}`, undefined, user))['cancelledBy']
  expect([await seenBy(root), await seenBy(ann)]).toEqual(['root over HTTP from 127.0.0.1', null])
})
