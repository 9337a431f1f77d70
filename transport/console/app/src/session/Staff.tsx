// The people who can ask for a sign-in link by mail.
import { Plus, UsersRound } from 'lucide-preact';
import { useState } from 'preact/hooks';
import type { Attempt } from '../api/action';
import { call, UsherError } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { t } from '../text/t';
import { Button, Dialog, Empty, Form, Loaded, Notice, SearchField, Table, TextField, toast } from '../ui';
import { scopeText } from '../venues/known';
import { accessBody, AccessFields, type Access } from './AccessFields';
import { ConfirmRevocation, useDependents, type Revocation } from './Revocation';
import { roleName } from './roles';
import { options } from './state';

type Member = Api['StaffMember'];

export function Staff() {
  return options.value?.sessions === false ? <Empty icon={UsersRound} title={t('The application that this console belongs to signs people in')} /> : <StaffList />;
}

function StaffList() {
  const load = useLoad((signal) => call('GET', '/v1/staff', { signal }), []);
  const [search, setSearch] = useState('');
  const [editing, setEditing] = useState<{ member?: Member }>();
  const [removing, setRemoving] = useState<Member>();
  const wanted = search.trim().toLowerCase();
  const matches = ({ name, email, role, venues }: Member) => [name, email, roleName(role), scopeText(venues)].some((text) => text.toLowerCase().includes(wanted));

  async function remove({ staff_id, name }: Member, revocation: Revocation) {
    await call('DELETE', '/v1/staff/{staff_id}', { path: { staff_id }, ...revocation }).catch((error: unknown) => {
      if (!(error instanceof UsherError) || error.code !== 'unknown_staff') throw error; // an earlier attempt has succeeded
    });
    toast(t('{name} is removed.', { name }));
    load.reload();
  }
  return (
    <>
      {!options.value?.mail && <Notice tone="warn">{t('This server sends no mail, so these people get no sign-in links. Until mail is set up, create links under Sessions.')}</Notice>}
      <div class="toolbar">
        <SearchField label={t('Search staff')} value={search} onChange={setSearch} />
        <Button kind="primary" icon={Plus} onClick={() => setEditing({})}>{t('Add a person')}</Button>
      </div>
      <Loaded load={load}>
        {({ items }) => (
          <Table
            label={t('Staff')} rows={items.filter(matches)} rowKey={(member) => member.staff_id}
            empty={<Empty icon={UsersRound} title={wanted ? t('Nobody matches') : t('No staff yet')}><p>{t('People on this list sign in by themselves, with a link that they get by e-mail.')}</p></Empty>}
            columns={[
              { title: t('Name'), cell: ({ name, email, role }) => <div class="session-name">{name}<span class="operations-phone"> · {roleName(role)}</span><br /><small class="muted">{email}</small></div> },
              { title: t('Role'), minor: true, cell: (member) => roleName(member.role) },
              { title: t('Venues'), minor: true, cell: (member) => scopeText(member.venues) },
              { title: t('Actions'), end: true, cell: (member) => <div class="row session-actions"><Button onClick={() => setEditing({ member })}>{t('Edit')}</Button><Button onClick={() => setRemoving(member)}>{t('Remove')}</Button></div> },
            ]}
          />
        )}
      </Loaded>
      {editing && <MemberDialog {...editing} onSaved={load.reload} onClose={() => setEditing(undefined)} />}
      {removing && (
        <ConfirmRevocation title={t('Remove {name}', { name: removing.name })} confirm={t('Remove person')} revoke={(revocation) => remove(removing, revocation)} onClose={() => setRemoving(undefined)}>
          <p>{t('The sessions of {name} end at once, on all devices, and their sign-in links stop working.', { name: removing.name })}</p>
          {removing.role === 'admin' && <p>{t('So do the links that they have made for others, and the sessions from those.')}</p>}
        </ConfirmRevocation>
      )}
    </>
  );
}

function MemberDialog({ member, onSaved, onClose }: { member?: Member; onSaved: () => void; onClose: () => void }) {
  const [name, setName] = useState(member?.name ?? '');
  const [email, setEmail] = useState(member?.email ?? '');
  const [access, setAccess] = useState<Access>({ role: member?.role ?? 'door', scope: member?.venues.length ? member.venues : 'all' });
  const { withChoice, question } = useDependents();

  async function save(attempt: Attempt) {
    const body = { name: name.trim(), email: email.trim(), ...accessBody(access) };
    const saved = await (member
      ? withChoice((query) => call('PATCH', '/v1/staff/{staff_id}', { path: { staff_id: member.staff_id }, query, body }))
      : call('POST', '/v1/staff', { body, ...attempt }));
    toast(!member && options.value?.mail ? t('A sign-in link is on its way to {address}.', { address: saved.email }) : t('Saved.'));
    onSaved();
    onClose();
  }
  return (
    <Dialog title={member ? t('Edit {name}', { name: member.name }) : t('Add a person')} onClose={onClose}>
      <Form submit={member ? t('Save') : t('Add person')} onSubmit={save} onCancel={onClose}>
        <TextField label={t('Name')} name="name" hint={t('The audit log and the till show this name.')} required format="filled" maxLength={64} value={name} onChange={setName} />
        <TextField label={t('E-mail')} name="email" inputMode="email" hint={t('Whoever can read this mailbox can sign in.')} required maxLength={254} value={email} onChange={setEmail} />
        <AccessFields value={access} onChange={setAccess} />
        {member && <p class="muted">{t('A change of the address, the role or the venues ends their sessions.')}</p>}
        {question}
      </Form>
    </Dialog>
  );
}
