import { KeyRound, Plus } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { call } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { SalesThatWouldStop } from '../events/SaleWarnings';
import { caller } from '../session/caller';
import { ConfirmRevocation, type Revocation } from '../session/Revocation';
import { roles } from '../session/roles';
import { options, refresh, signIn } from '../session/state';
import { formatDateTime } from '../text/format';
import { t } from '../text/t';
import { Badge, Button, CheckField, Details, Dialog, Empty, Form, Loaded, Notice, SelectField, Table, TextField, toast } from '../ui';
import { scopeText } from '../venues/known';
import { ScopeField, venuesOf, type Scope } from '../venues/ScopeField';
import { Secrets } from './Secrets';

type Key = Api['Key'];
type Role = Key['role'];

const keyRoles = () => ({ ...roles(), gateway: { name: t('Gateway'), hint: t('For usher gateway only.') } });

export function Keys() {
  const load = useLoad((signal) => call('GET', '/v1/keys', { signal }), []);
  const [withEnded, setWithEnded] = useState(false);
  const [creating, setCreating] = useState(false);
  const [created, setCreated] = useState<Api['NewKey']>();
  const [revoking, setRevoking] = useState<Key>();
  const endsTrust = load.value?.items.length === 0 && !options.value?.trusts_callers;

  async function revoke(key: Key, revocation: Revocation) {
    await call('DELETE', '/v1/keys/{key_id}', { path: { key_id: key.key_id }, ...revocation });
    toast(t('The key is revoked.'));
    load.reload();
  }
  /** The first key locks out a caller without a session. Any earlier call would therefore replace the secret by the sign-in screen. */
  async function closeSecrets() {
    setCreated(undefined);
    if (endsTrust && created?.role === 'admin' && !caller.value?.session_id && options.value?.sessions) return signIn({ key: created.secret }).catch(refresh);
    if (endsTrust) await refresh();
    load.reload();
  }
  return (
    <>
      <div class="page-head">
        <CheckField label={t('Show expired and revoked keys')} value={withEnded} onChange={setWithEnded} />
        <Button kind="primary" icon={Plus} onClick={() => setCreating(true)}>{t('New key')}</Button>
      </div>
      <Loaded load={load}>
        {({ items }) => (
          <Table
            label={t('Keys')}
            rows={items.filter((key) => withEnded || key.status === 'active')}
            rowKey={(key) => key.key_id}
            empty={<Empty icon={KeyRound} title={t('No keys')} />}
            columns={[
              { title: t('Name'), cell: (key) => <>{key.name} <KeyStatus status={key.status} /><Details items={[[t('Key id'), key.key_id]]} /></> },
              { title: t('Role'), cell: (key) => keyRoles()[key.role].name },
              { title: t('Venues'), minor: true, cell: (key) => scopeText(key.venues) },
              { title: t('Last used on this node'), minor: true, cell: (key) => key.last_used_at && formatDateTime(key.last_used_at) },
              { title: t('Expires'), minor: true, cell: (key) => (key.expires_at ? formatDateTime(key.expires_at) : t('Never')) },
              { title: t('Actions'), end: true, cell: (key) => key.status !== 'revoked' && <Button onClick={() => setRevoking(key)}>{t('Revoke')}</Button> },
            ]}
          />
        )}
      </Loaded>
      {creating && load.value && <NewKey endsTrust={endsTrust} onCreated={setCreated} onClose={() => setCreating(false)} />}
      {created && <Secrets title={t('Key for {name}', { name: created.name })} secrets={[[t('Secret'), created.secret], [t('Signing key for buyer tokens'), created.signing_key]]} onClose={closeSecrets} />}
      {revoking && (
        <ConfirmRevocation title={t('Revoke the key of {name}', { name: revoking.name })} confirm={t('Revoke key')} revoke={(revocation) => revoke(revoking, revocation)} onClose={() => setRevoking(undefined)}>
          <p>{t('Everybody who uses this key loses access at once. So do the buyers whose tokens it has signed, and the people who have signed in with it.')}</p>
          {revoking.key_id === caller.value?.key_id && <Notice tone="warn">{t('You have signed in with this key.')}</Notice>}
        </ConfirmRevocation>
      )}
    </>
  );
}

function KeyStatus({ status }: { status: Key['status'] }) {
  return status === 'active' ? null : <Badge>{status === 'expired' ? t('Expired') : t('Revoked')}</Badge>;
}

function NewKey({ endsTrust, onCreated, onClose }: { endsTrust: boolean; onCreated: (key: Api['NewKey']) => void; onClose: () => void }) {
  const [name, setName] = useState('');
  const [role, setRole] = useState<Role>(endsTrust ? 'admin' : 'box-office');
  const [scope, setScope] = useState<Scope>('all');
  const [lastDay, setLastDay] = useState('');
  const hasVenues = role !== 'admin' && role !== 'gateway';
  const choices = Object.entries(keyRoles()).map(([id, one]): [Role, string] => [id as Role, one.name]);

  async function create() {
    const body = { name, role, venues: hasVenues ? venuesOf(scope) : undefined, expires_at: lastDay || undefined };
    onCreated(await call('POST', '/v1/keys', { body }));
    onClose();
  }
  return (
    <Dialog title={t('New key')} onClose={onClose}>
      <Form submit={t('Create key')} onSubmit={create}>
        {endsTrust && <Notice tone="warn">{t('With the first key, the server stops trusting callers without one. Begin with an admin key for yourself, and you stay signed in.')}</Notice>}
        {endsTrust && <SalesThatWouldStop />}
        <TextField label={t('Name')} name="name" hint={t('The person or program that uses it. The audit log shows this name.')} required maxLength={64} value={name} onChange={setName} />
        <SelectField<Role> label={t('Role')} name="role" hint={keyRoles()[role].hint} options={choices} value={role} onChange={setRole} />
        {hasVenues && <ScopeField value={scope} onChange={setScope} />}
        <TextField label={t('Last valid day')} name="expires_at" type="date" min={new Date().toISOString().slice(0, 10)} hint={t('In UTC. Leave it empty for a key that does not expire.')} value={lastDay} onChange={setLastDay} />
      </Form>
    </Dialog>
  );
}
