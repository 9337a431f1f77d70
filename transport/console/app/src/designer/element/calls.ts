// The API client of <usher-chart-designer>.
import { Token } from '../../../../../web/static/client/token.js';
import { connect, UsherError, type Client } from '../../api/connect';
import type { Api } from '../../api/types';
import type { DesignerDetails, DesignerSettings } from '../../../../../web/designer/element';

export type Emit = <Name extends keyof DesignerDetails>(name: Name, detail: DesignerDetails[Name]) => void;

/** The embedding page's token and `fetch`. They are mutable, so that an open designer gets a new token without restarting. */
export class Credentials {
  fetch: DesignerSettings['fetch'];
  token: Token | undefined;

  use(source: DesignerSettings['token'], send: DesignerSettings['fetch']): void {
    if (source !== this.token?.source) this.token = source ? new Token(source) : undefined;
    this.fetch = send;
  }
}

/** The designer asks for a chart and a draft without knowing whether there is one. */
const EXPECTED = new Set(['unknown_chart', 'unknown_draft']);

/** Returns a client that tells the page of saves and failures. */
export function clientFor(server: string, credentials: Credentials, emit: Emit): Client {
  const client = connect({
    base: server.replace(/\/+$/, ''),
    fetch: (url, init) => (credentials.fetch ?? fetch)(String(url), init!),
    get token() {
      return credentials.token;
    },
  });
  function failed(error: unknown): never {
    if (error instanceof UsherError && !EXPECTED.has(error.code)) emit('usher-error', error);
    throw error;
  }
  return {
    async call(method, pattern, ...options) {
      const result = await client.call(method, pattern, ...options).catch(failed);
      if (method === 'PUT' && pattern === '/v1/charts/{chart_id}/draft') {
        const { chart_id, revision, edited } = result as unknown as Api['Draft'];
        emit('usher-save', { chart_id, revision, edited });
      }
      return result;
    },
    send: (method, pattern, ...options) => client.send(method, pattern, ...options).catch(failed),
  };
}
