import { keptText, type PolicyInfo } from '@gomq/api'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { askAllPages, call } from '../broker.js'
import { Change } from '../parts/change.js'
import { OpenButton, useFormButton } from '../parts/form-card.js'
import { Heading } from '../parts/heading.js'
import { Loaded } from '../parts/loaded.js'
import { Table } from '../parts/table.js'
import { usePermissions } from '../permissions.js'
import { usePolled } from '../poll.js'
import { AMOUNT_WORDS, pageUrl } from '../words.js'
import { PolicyForm } from './policy-form.js'

/** The retention policies. */
export function PoliciesPage(): JSX.Element {
  const policies = usePolled(call('listPolicies', { limit: 1000 }), undefined, askAllPages)
  const { mayAdminister } = usePermissions()
  const [addButton, closeAdd] = useFormButton('Add a policy')
  const [edited, setEdited] = useState<PolicyInfo>()
  return (
    <>
      <header>
        <Heading title="Policies" />
        {mayAdminister && <div class="buttons">{addButton}</div>}
      </header>
      <p class="sub">Messages are kept forever unless a retention policy covers their topic.</p>
      <Loaded from={policies}>
        {({ items }) => (
          <>
            {closeAdd && <PolicyForm policies={items} onClose={closeAdd} />}
            {edited && (
              <PolicyForm key={edited.filter} edited={edited} policies={items} onClose={() => setEdited(undefined)} />
            )}
            <Table
              label="Policies"
              entries={items}
              keyOf={({ filter }) => filter}
              empty="There are no policies."
              columns={[
                { head: 'Topics', cell: ({ filter }) => <code>{filter}</code> },
                { head: 'Keeps', cell: (policy) => <Kept policy={policy} /> },
                {
                  head: '',
                  cell: (policy) =>
                    policy.mayChange && (
                      <div class="buttons">
                        <OpenButton label="Edit" about={policy.filter} onClick={() => setEdited(policy)} />
                        <Change
                          label="Remove"
                          about={policy.filter}
                          confirmation={`Remove the policy of ${policy.filter}? Its messages stay forever, unless another policy covers them.`}
                          operation="deletePolicy"
                          input={{ filter: policy.filter }}
                          done={() => `The policy of ${policy.filter} is removed.`}
                        />
                      </div>
                    ),
                },
              ]}
            />
          </>
        )}
      </Loaded>
    </>
  )
}

function Kept({ policy }: { readonly policy: PolicyInfo }): JSX.Element {
  const { keptFor } = policy
  return (
    <>
      {keptText(policy, AMOUNT_WORDS)}
      {keptFor !== undefined && (
        <p class="warn">
          The group <a href={pageUrl('groups', keptFor)}>{keptFor}</a> has no consumer, so its messages cannot be
          removed.
        </p>
      )}
    </>
  )
}
