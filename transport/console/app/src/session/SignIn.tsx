import { LogIn } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { BASE } from '../api/base';
import { call, UsherError } from '../api/client';
import type { Api } from '../api/types';
import { t } from '../text/t';
import { Button, EditsContext, explain, Form, Notice, TextField, useTitle } from '../ui';
import { goToProvider } from './arrival';
import { caller } from './caller';
import { prompt, refresh, signIn, type Prompt } from './state';

const COMMAND = 'usher console';

/** The frame of what is shown before the console. */
export function Entrance({ title, children }: { title: string; children: ComponentChildren }) {
  useTitle(title);
  return (
    <main class="session-entrance">
      <div class="session-panel">
        <div class="session-brand"><img src={`${BASE}/console/icon.svg`} alt="" width={28} height={28} />{t('Usher')}</div>
        <h1>{title}</h1>
        {children}
      </div>
    </main>
  );
}

/** Like `explain`, but it never says that a retry is safe, since a sign-in link works only once. */
function explainSignInError(error: unknown): string {
  if (!(error instanceof UsherError)) return explain(error);
  if (error.status === 0) return t('The server cannot be reached. Check the connection, and try again.');
  if (error.status > 403) return explain(new UsherError({ ...error, outcome: null }));
  const text = error.detail.replace(/^the caller (could not be authenticated|does not have permission for this): /, '');
  return `${text.replace(/^[a-z](?=[a-z]* (?!is in no group))/, (letter) => letter.toUpperCase())}.`;
}

export function SignIn({ options, ended, error, link }: Prompt & { options: Api['SignInOptions'] }) {
  const who = caller.value;
  const show = (failed: unknown) => (prompt.value = { error: failed });
  const leave = () => goToProvider().catch(show);
  function goOn() {
    prompt.value = undefined;
    void refresh();
  }
  const stay = who?.session_id && <Button onClick={goOn}>{t('Continue as {name}', { name: who.name ?? '' })}</Button>;
  if (link) {
    return (
      <Entrance title={t('Sign in')}>
        <Form submit={t('Sign in with the link')} onSubmit={() => signIn({ link }).catch(show)}>
          {who?.session_id ? <Notice tone="warn">{t('This link replaces your session in all tabs. Use it only if you expected it.')}</Notice> : <p>{t('This link works once. Use it on the device that you want to sign in.')}</p>}
        </Form>
        {stay || <Button onClick={goOn}>{t('Cancel')}</Button>}
      </Entrance>
    );
  }
  return (
    <Entrance title={t('Sign in')}>
      {error ? <Notice tone="bad">{explainSignInError(error)}</Notice> : ended && <Notice tone="warn">{t('Your session has ended. Sign in again to go on where you were.')}</Notice>}
      {options.provider && <Button kind="primary" icon={LogIn} onClick={leave}>{t('Sign in with {provider}', { provider: options.provider })}</Button>}
      {options.sessions ? <SignInMethods options={options} /> : <p>{t('Sign in to the application that this console belongs to, and then reload this page.')}</p>}
      {stay || (options.keyless === 'everything' && <Button onClick={goOn}>{t('Continue without signing in')}</Button>)}
    </Entrance>
  );
}

function SignInMethods({ options }: { options: Api['SignInOptions'] }) {
  const [before, after] = t('Ask an admin for a sign-in link, or run {command} on the server.').split('{command}');
  return (
    <>
      {options.keyless === 'nothing' && <Notice>{t('This server is closed until it has its first key. An admin can create that here, after signing in with a link.')}</Notice>}
      {options.mail && <MailForm />}
      {options.keyless !== 'nothing' && (options.provider || options.mail ? <details><summary>{t('Use a key instead')}</summary><KeyForm /></details> : <KeyForm autoFocus />)}
      <p class="muted">{before}<code class="nowrap">{COMMAND}</code>{after}</p>
    </>
  );
}

function MailForm() {
  const [email, setEmail] = useState('');
  const [sentTo, setSentTo] = useState('');
  async function submit() {
    setSentTo('');
    await call('POST', '/v1/sign-in/mail', { body: { email: email.trim(), language: navigator.language }, attempts: 1 }).catch((error: unknown) => {
      throw error instanceof UsherError && error.code === 'rate_limited' ? new Error(t('Too many links were requested. Use the newest one in your mailbox, or try again later.'), { cause: error }) : error;
    });
    setSentTo(email.trim());
  }
  return (
    <Form submit={t('E-mail me a link')} onSubmit={submit}>
      <EditsContext.Provider value={null}>
        <TextField label={t('E-mail')} name="email" inputMode="email" autocomplete="email" required maxLength={254} value={email} onChange={setEmail} />
      </EditsContext.Provider>
      {sentTo && <Notice tone="good">{t('If {address} is on the staff list, a link is on its way. Open it on the device that you want to sign in.', { address: sentTo })}</Notice>}
    </Form>
  );
}

function KeyForm({ autoFocus }: { autoFocus?: boolean }) {
  const [key, setKey] = useState('');
  const submit = () => signIn({ key: key.trim() }).catch((error: unknown) => Promise.reject(new Error(explainSignInError(error))));
  return (
    <Form submit={t('Sign in')} onSubmit={submit}>
      <TextField label={t('Key')} name="key" type="password" hint={t('It begins with usk_. The console does not store it.')} required format="filled" autoFocus={autoFocus} value={key} onChange={setKey} />
    </Form>
  );
}
