import { QrCode, UsersRound } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { call } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { formatDateTime } from '../text/format';
import { t } from '../text/t';
import { Badge, Button, Details, Empty, Loaded, Notice, SearchField, Table, toast } from '../ui';
import { scopeText } from '../venues/known';
import { caller } from './caller';
import { NewLink, ShownLink } from './Link';
import { ConfirmRevocation, type Revocation } from './Revocation';
import { roleName } from './roles';
import { options } from './state';

type Session = Api['Session'];

const isOwn = (session: Session) => session.session_id === caller.value?.session_id;

/** Who is signed in, for admins. It is the body of a page. */
export function Sessions() {
  return options.value?.sessions === false ? <Empty icon={UsersRound} title={t('The application that this console belongs to signs people in')} /> : <SessionList />;
}

function SessionList() {
  const [search, setSearch] = useState('');
  const [creating, setCreating] = useState(false);
  const [link, setLink] = useState<Api['SignInLink']>();
  const [ending, setEnding] = useState<Session>();
  const load = useLoad((signal) => call('GET', '/v1/sessions', { signal }), [], { every: 5000 });
  const methods = { link: t('Link'), key: t('Key'), oidc: options.value?.provider ?? t('Identity provider') };
  const wanted = search.trim().toLowerCase();
  const matches = (session: Session) => [session.name, roleName(session.role), ...session.venues, scopeText(session.venues)].some((text) => text.toLowerCase().includes(wanted));

  function created(made: Api['SignInLink']) {
    setCreating(false);
    setLink(made);
    load.reload();
  }
  return (
    <>
      <div class="toolbar">
        <SearchField label={t('Search by name, role or venue')} value={search} onChange={setSearch} />
        <Button kind="primary" icon={QrCode} onClick={() => setCreating(true)}>{t('New sign-in link')}</Button>
      </div>
      <Loaded load={load}>
        {({ items }) => (
          <Table
            label={t('Sessions')}
            rows={items.filter(matches)}
            rowKey={(session) => session.session_id}
            empty={<Empty icon={UsersRound} title={wanted ? t('No session matches') : t('Nobody is signed in')} />}
            columns={[
              { title: t('Name'), cell: (session) => <><Name session={session} /><Details items={[[t('Session id'), session.session_id]]} /></> },
              { title: t('Role'), cell: (session) => roleName(session.role) },
              { title: t('Venues'), minor: true, cell: (session) => scopeText(session.venues) },
              { title: t('Signed in with'), minor: true, cell: (session) => methods[session.method] },
              { title: t('Created'), minor: true, cell: (session) => formatDateTime(session.created_at) },
              { title: t('Ends'), minor: true, cell: (session) => formatDateTime(session.expires_at) },
              { title: t('Actions'), end: true, cell: (session) => <Button onClick={() => setEnding(session)}>{t('Revoke')}</Button> },
            ]}
          />
        )}
      </Loaded>
      {creating && <NewLink onCreated={created} onClose={() => setCreating(false)} />}
      {link && <ShownLink link={link} used={load.value?.items.find((one) => one.session_id === link.session_id)?.status === 'active'} onClose={() => setLink(undefined)} />}
      {ending && <Revoke session={ending} onRevoked={load.reload} onClose={() => setEnding(undefined)} />}
    </>
  );
}

function Name({ session }: { session: Session }) {
  return (
    <span class="session-name">
      {session.name} {isOwn(session) && <Badge tone="info">{t('You')}</Badge>}
      {session.status === 'unused' && <Badge>{t('Link not opened yet')}</Badge>}
    </span>
  );
}

function Revoke({ session, onRevoked, onClose }: { session: Session; onRevoked: () => void; onClose: () => void }) {
  const { name, session_id, method, status } = session;
  async function revoke(revocation: Revocation) {
    await call('DELETE', '/v1/sessions/{session_id}', { path: { session_id }, ...revocation });
    toast(t('The session has ended.'));
    onRevoked();
  }
  return (
    <ConfirmRevocation title={t('Revoke the session of {name}', { name })} confirm={t('Revoke session')} revoke={revoke} onClose={onClose}>
      <p>{status === 'unused' ? t('The link stops working at once.') : t('{name} is signed out at once, and can change nothing more in this session.', { name })}</p>
      {method === 'key' && <p>{t('Whoever has the key can sign in again. To prevent that, revoke the key.')}</p>}
      {method === 'oidc' && <p>{t('They can sign in again until you remove them from their group at the identity provider.')}</p>}
      {isOwn(session) && <Notice tone="warn">{t('This is your own session.')}</Notice>}
    </ConfirmRevocation>
  );
}
