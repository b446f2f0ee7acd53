import { type InputOf, OPERATIONS, type OperationName } from '@gomq/api'

/** The operations whose method does not tell. */
const EXCEPTIONS: { readonly [Name in OperationName]?: (input: InputOf<Name>) => boolean } = {
  addJob: isRecognisable,
  addJobs: ({ jobs }) => jobs.every(isRecognisable),
  eraseMessages: () => true,
  settleMessages: () => true,
  suspendJob: () => true,
  takeDeaths: () => true,
  // Consumers would get messages a second time.
  seekGroup: () => false,
  // The new password would take the place of the old one that is kept.
  changeUser: ({ password }) => password === undefined,
}

/** Whether two such calls do no more than the later one alone. */
export function isRepeatableOperation<Name extends OperationName>(name: Name, input: InputOf<Name>): boolean {
  return EXCEPTIONS[name]?.(input) ?? OPERATIONS[name].method !== 'POST'
}

function isRecognisable({ dedupeId }: Pick<InputOf<'addJob'>, 'dedupeId'>): boolean {
  return Boolean(dedupeId)
}
