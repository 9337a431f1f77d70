// A browser arrives at /console/sign-in from a one-time link, or back from the identity provider. Any other site can send
// it there too, so the address alone must never replace a session.
import { BASE } from '../api/base';
import { call } from '../api/client';
import { t } from '../text/t';
import { prompt, refresh, resume, signIn, watchSession, type Prompt } from './state';

const ARRIVAL = `${BASE}/console/sign-in`;
const START = `${BASE}/console/`;
const RETURN_TO = `usher-console-return-to${BASE}`;
/** The `state` of the sign-in that this tab has begun; '' if the provider's address does not show it. */
const BEGUN = 'usher-console-state';

/** Signs in with what the address has, or takes up the session that the browser has. */
export function arrive(): void {
  watchSession();
  // A link that is pasted into a tab at the same path loads no page.
  addEventListener('hashchange', () => location.pathname === ARRIVAL && takeAddress());
  void (location.pathname === ARRIVAL ? takeAddress() : resume());
}

async function takeAddress(): Promise<void> {
  const link = location.hash.slice(1);
  const query = new URLSearchParams(location.search);
  const [code, state, refusal] = ['code', 'state', 'error'].map((name) => query.get(name));
  history.replaceState(null, '', (!link && sessionStorage.getItem(RETURN_TO)) || START); // the history must not keep a token
  const begun = sessionStorage.getItem(BEGUN);
  for (const key of [RETURN_TO, BEGUN]) sessionStorage.removeItem(key);
  try {
    if (link) await ask({ link }); // a mail scanner runs the page's scripts too, and would use the link up
    else if (code && state && (begun === state || begun === '')) await signIn({ code, state });
    else if (code) throw new Error(t('This sign-in did not begin in this tab, so it was ignored.'));
    // Anybody can write this address, so it must not put words on the screen.
    else if (refusal) throw new Error(t('The identity provider did not sign you in ({reason}).', { reason: /^\w{1,40}$/.test(refusal) ? refusal : 'error' }));
    else await resume();
  } catch (error) {
    await ask({ error });
  }
}

function ask(about: Prompt): Promise<void> {
  prompt.value = about;
  return refresh();
}

/** Leaves for the identity provider, which sends the person back to the current address. */
export async function goToProvider(): Promise<void> {
  const { url } = await call('POST', '/v1/sign-in/oidc', { attempts: 1 });
  sessionStorage.setItem(RETURN_TO, location.pathname + location.search + location.hash);
  sessionStorage.setItem(BEGUN, new URL(url, location.href).searchParams.get('state') ?? '');
  location.assign(url);
}
