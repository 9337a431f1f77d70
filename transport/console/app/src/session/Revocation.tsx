import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { UsherError } from '../api/client';
import type { Api } from '../api/types';
import { formatDateTime } from '../text/format';
import { t } from '../text/t';
import { Confirm, SelectField, Table } from '../ui';

type Dependent = Api['Dependent'];
type Choice = 'keep' | 'revoke';

/** What a revocation's call needs besides its path. */
export interface Revocation { reason: string; query: { dependents?: Choice } }

interface Props {
  title: string;
  confirm: string;
  revoke: (revocation: Revocation) => Promise<unknown>;
  onClose: () => void;
  children: ComponentChildren;
}

const kindNames = (): Record<Dependent['kind'], string> => ({ key: t('Key'), staff: t('Member of staff'), session: t('Session'), webhook: t('Webhook') });

/** Runs a write that may end access. If the server lists dependents, `question` asks what becomes of them, for the next attempt. */
export function useDependents() {
  const [dependents, setDependents] = useState<Dependent[]>();
  const [choice, setChoice] = useState<Choice | ''>('');

  async function withChoice<T>(write: (query: Revocation['query']) => Promise<T>): Promise<T> {
    try {
      return await write({ dependents: choice || undefined });
    } catch (error) {
      if (error instanceof UsherError && error.code === 'has_dependents') setDependents(error.dependents);
      throw error;
    }
  }
  const question = dependents && (
    <>
      <Table
        label={t('Access that it has created')} rows={dependents} rowKey={(one) => one.id}
        columns={[
          { title: t('Name'), cell: (one) => one.name },
          { title: t('Kind'), cell: (one) => kindNames()[one.kind] },
          { title: t('Created'), minor: true, cell: (one) => formatDateTime(one.created_at) },
        ]}
      />
      <SelectField<Choice | ''>
        label={t('What becomes of these?')} name="dependents" required value={choice} onChange={setChoice}
        options={[['', ''], ['keep', t('Keep them: I trust them all')], ['revoke', t('Revoke them too')]]}
      />
    </>
  );
  return { withChoice, question };
}

/** Confirms the end of a key, a session or a member of staff. */
export function ConfirmRevocation({ revoke, children, ...dialog }: Props) {
  const { withChoice, question } = useDependents();
  return (
    <Confirm {...dialog} onConfirm={({ reason }) => withChoice((query) => revoke({ reason, query }))}>
      {children}
      {question}
    </Confirm>
  );
}
