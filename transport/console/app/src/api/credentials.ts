// Gives requests and websockets the person's session, and notices when the server no longer accepts it.
import { BASE } from './base';

/** The close code of a websocket whose session has ended. */
const SIGNED_OUT = 4501;

export const credentials = {
  /** The session of the user shown in this tab. It is not read from storage, where another tab's sign-in may have replaced it. */
  sessionId: undefined as string | undefined,
  onRejected: () => {},
};

/** A `fetch` that stays on this origin: the buyers' client may prefer the API-only listener, whose origin may not use the session. */
export async function fetchInSession(address: RequestInfo | URL, init?: RequestInit): Promise<Response> {
  const { pathname, search } = new URL(String(address), location.href);
  const route = String(address).startsWith('/') ? pathname.slice(BASE.length) : pathname; // that listener has no base path
  const headers = new Headers(init?.headers);
  if (credentials.sessionId) headers.set('Usher-Session', credentials.sessionId);
  const response = await fetch(BASE + route + search, { ...init, headers });
  if (response.status === 401 && route !== '/v1/caller' && route !== '/v1/sign-in') credentials.onRejected();
  return response;
}

export function socketInSession(): typeof WebSocket {
  return class extends WebSocket {
    constructor(url: string | URL, protocols: string | string[] = []) {
      super(url, [protocols, credentials.sessionId ? `usher.session.${credentials.sessionId}` : []].flat());
      this.addEventListener('close', ({ code }) => code === SIGNED_OUT && credentials.onRejected());
    }
  };
}
