// One-time links, for a colleague or a door phone.
import { Copy } from 'lucide-preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { call } from '../api/client';
import type { Api } from '../api/types';
import { formatDateTime } from '../text/format';
import { plural, t } from '../text/t';
import { Button, Dialog, Form, Notice, SelectField, TextField } from '../ui';
import { accessBody, AccessFields, type Access } from './AccessFields';
import { roleName } from './roles';

const HOUR = 3600;

export function NewLink({ onCreated, onClose }: { onCreated: (link: Api['SignInLink']) => void; onClose: () => void }) {
  const [name, setName] = useState('');
  const [access, setAccess] = useState<Access>({ role: 'door', scope: 'all' });
  const [validity, setValidity] = useState('600');
  const [length, setLength] = useState('');
  const hours = (n: number): [string, string] => [String(n * HOUR), plural('{n} hour', '{n} hours', n)];
  const days = (n: number): [string, string] => [String(n * 24 * HOUR), plural('{n} day', '{n} days', n)];

  async function create() {
    onCreated(await call('POST', '/v1/sessions', { body: { name, ...accessBody(access), valid_seconds: Number(validity), session_seconds: Number(length) || undefined } }));
  }
  return (
    <Dialog title={t('New sign-in link')} onClose={onClose}>
      <Form submit={t('Create link')} onSubmit={create}>
        <TextField label={t('Name')} name="name" hint={t('The person, or a device such as “North gate”. The audit log shows this name.')} required maxLength={64} value={name} onChange={setName} />
        <AccessFields value={access} onChange={setAccess} />
        <div class="fields">
          <SelectField label={t('Link works for')} options={[['600', plural('{n} minute', '{n} minutes', 10)], hours(1), hours(24)]} value={validity} onChange={setValidity} />
          <SelectField label={t('Stays signed in for')} options={[['', t('The usual time')], hours(4), days(1), days(7), days(30)]} value={length} onChange={setLength} />
        </div>
      </Form>
    </Dialog>
  );
}

export function ShownLink({ link, used, onClose }: { link: Api['SignInLink']; used: boolean; onClose: () => void }) {
  return (
    <Dialog title={t('Sign-in link for {name}', { name: link.name })} onClose={onClose}>
      {used ? <Notice tone="good">{t('{name} has signed in.', { name: link.name })}</Notice> : <UnusedLink link={link} />}
      <div class="row"><Button kind="primary" onClick={onClose}>{t('Done')}</Button></div>
    </Dialog>
  );
}

function UnusedLink({ link }: { link: Api['SignInLink'] }) {
  const input = useRef<HTMLInputElement>(null);
  const [copied, setCopied] = useState(false);
  const image = useMemo(() => URL.createObjectURL(new Blob([link.qr_svg], { type: 'image/svg+xml' })), [link]);
  useEffect(() => () => URL.revokeObjectURL(image), [image]);
  function copy() {
    input.current?.select(); // without HTTPS there is no clipboard, and the person copies the selection
    navigator.clipboard?.writeText(link.url).then(() => setCopied(true), () => {});
  }
  return (
    <>
      <p>{t('Whoever opens it first is signed in with the role {role}. It works until {time}, and is not shown again.', { role: roleName(link.role), time: formatDateTime(link.expires_at) })}</p>
      <img class="session-code" src={image} alt={t('The link as a QR code')} width={220} height={220} />
      <div class="session-link">
        <TextField label={t('Link')} readOnly inputRef={input} value={link.url} onChange={() => {}} />
        <Button icon={Copy} onClick={copy}>{copied ? t('Copied') : t('Copy')}</Button>
      </div>
      {/^(localhost|127\.[\d.]+|\[::1\])$/.test(new URL(link.url).hostname) && <Notice tone="warn">{t('This address works only on the server’s own machine, so a phone cannot open it.')}</Notice>}
    </>
  );
}
