// Who is signed in, and how that changes. Gate shows the result.
import { batch, signal } from '@preact/signals';
import { call, UsherError } from '../api/client';
import { credentials } from '../api/credentials';
import type { Api } from '../api/types';
import { usher } from '../api/usher';
import { caller } from './caller';
import { storageKey, store, stored } from './stored';

/** How this server lets people sign in; undefined until it has said so. */
export const options = signal<Api['SignInOptions'] | undefined>(undefined);

export interface Prompt {
  ended?: boolean;
  error?: unknown;
  /** The token of a link that waits for a click. */
  link?: string;
}

/** Set while the sign-in screen is shown. */
export const prompt = signal<Prompt | undefined>(undefined);

/** The error that prevented finding out who is signed in. */
export const failure = signal<unknown>(undefined);

const LONGEST_TIMER = 2 ** 31 - 1;
const RECHECK = 5000;

let expiry: number | undefined;
let checking: Promise<void> | undefined;

const isStaff = (who: Api['Caller']) => who.permissions.includes('read-door');
const timeLeft = (who: Api['Caller']) => (who.expires_at ? Date.parse(who.expires_at) - Date.now() : Infinity);

function setCaller(who: Api['Caller'] | undefined): void {
  if (caller.peek() && who?.session_id !== caller.peek()?.session_id) usher.live().close(); // a websocket keeps the caller that opened it
  caller.value = who;
  store('caller', who);
  clearTimeout(expiry);
  // Only the server decides, since this device's clock may be wrong.
  if (who?.expires_at) expiry = setTimeout(refresh, Math.min(Math.max(timeLeft(who), RECHECK), LONGEST_TIMER));
}

/** The caller of the last visit, if the browser still has the same session. */
function lastCaller(): Api['Caller'] | undefined {
  const last = stored('caller');
  return last?.permissions && last.session_id === credentials.sessionId ? last : undefined;
}

async function check(): Promise<void> {
  const { sessionId } = credentials;
  const unknown = (error: unknown) => (error instanceof UsherError && [401, 403].includes(error.status) ? undefined : Promise.reject(error));
  const [offered, who] = await Promise.all([call('GET', '/v1/sign-in'), call('GET', '/v1/caller').catch(unknown)]);
  if (sessionId !== credentials.sessionId) return check(); // somebody has signed in meanwhile
  batch(() => {
    options.value = offered;
    failure.value = undefined;
    if (who && isStaff(who)) return setCaller({ key_id: sessionId && stored('session')?.key_id, ...who });
    if (stored('session')?.session_id === sessionId) store('session', undefined);
    credentials.sessionId = undefined;
    setCaller(undefined);
    prompt.value = { ended: Boolean(sessionId), ...prompt.value };
  });
}

/** Asks the server who is signed in. If that fails, the last caller stays, even after expiry, so that the door can scan offline. */
export function refresh(): Promise<void> {
  checking ??= check()
    .catch((error: unknown) => {
      const last = caller.peek() ?? lastCaller();
      if (last) setCaller(last);
      else failure.value = error;
    })
    .finally(() => (checking = undefined));
  return checking;
}

/** Takes up the browser's session. The screen does not wait for the server, which on a bad network can take a minute. */
export function resume(): Promise<void> {
  credentials.sessionId = stored('session')?.session_id;
  const last = lastCaller();
  if (last && timeLeft(last) > 0) setCaller(last);
  return refresh();
}

/** Follows the session for as long as the page lives. */
export function watchSession(): void {
  credentials.sessionId = stored('session')?.session_id;
  credentials.onRejected = refresh;
  addEventListener('online', () => credentials.sessionId && refresh());
  addEventListener('storage', ({ key }) => key === storageKey('session') && switchTo(stored('session')?.session_id));
}

function switchTo(sessionId: string | undefined): Promise<void> {
  credentials.sessionId = sessionId;
  batch(() => {
    setCaller(undefined);
    prompt.value = undefined;
  });
  return refresh();
}

/** Starts a session. The server ends the one that this browser had. */
export async function signIn(body: Api['SignInRequest']): Promise<void> {
  const { session_id, key_id } = await call('POST', '/v1/sign-in', { body, attempts: 1 }); // a link or a code works only once
  store('session', { session_id, key_id });
  await switchTo(session_id);
}

export async function signOut(): Promise<void> {
  await call('DELETE', '/v1/sign-in');
  store('session', undefined);
  credentials.sessionId = undefined;
  batch(() => {
    setCaller(undefined);
    prompt.value = {};
  });
  await refresh();
}
