// Typed calls of the API, with the retries and idempotency keys of the buyers' client. It knows nothing of the console's session.
import { UsherError } from '../../../../web/static/client/errors.js';
import { Http, segment } from '../../../../web/static/client/http.js';
import type { Token } from '../../../../web/static/client/token.js';
import type { Method, Options, Pattern, Result } from './types';

export { UsherError };

/** Few attempts, since a person is waiting and can try again. */
const ATTEMPTS = 3;
const TIMEOUT = 20_000;

/** Errors after which only the person may decide to pay again. */
const NOT_RETRIED = new Set(['payment_failed', 'payment_in_progress']);

type Arguments<M extends Method, P extends Pattern<M>> = object extends Options<M, P> ? [options?: Options<M, P>] : [options: Options<M, P>];

interface Untyped {
  path?: Record<string, string>;
  query?: Record<string, unknown>;
  body?: unknown;
  headers?: Record<string, string>;
  reason?: string;
  idempotencyKey?: string;
  signal?: AbortSignal;
  attempts?: number;
  timeout?: number;
}

export interface Client {
  /** Calls a route, and returns the JSON of its response. It rejects with an `UsherError`. */
  call<M extends Method, P extends Pattern<M>>(method: M, pattern: P, ...options: Arguments<M, P>): Promise<Result<M, P>>;
  /** Like `call`, for responses that are not JSON, or whose headers matter. */
  send<M extends Method, P extends Pattern<M>>(method: M, pattern: P, ...options: Arguments<M, P>): Promise<Response>;
}

interface Connection {
  fetch: typeof fetch;
  /** What precedes each path, without a slash at its end. */
  base?: string;
  /** Without one, `fetch` adds the credentials. */
  token?: Token;
}

/** Returns the `detail` as the server has sent it. A screen that knows better words throws a copy of the error with its own `detail`. */
export const serverText = (error: UsherError & { serverText?: string }) => error.serverText ?? error.detail;

function keepText(error: unknown): never {
  throw error instanceof UsherError ? Object.assign(error, { serverText: error.detail }) : error;
}

export function connect(connection: Connection): Client {
  return {
    call(method, pattern, ...[options]) {
      const { http, target, sent } = prepare(connection, pattern, (options ?? {}) as Untyped);
      return http.json(method, target, sent).catch(keepText);
    },
    send(method, pattern, ...[options]) {
      const { http, target, sent } = prepare(connection, pattern, (options ?? {}) as Untyped);
      return http.send(method, target, sent).catch(keepText);
    },
  };
}

function prepare(connection: Connection, pattern: string, { path, query, reason, headers, timeout = TIMEOUT, ...rest }: Untyped) {
  const http = new Http({ base: '', ...connection, attempts: ATTEMPTS, timeout, headers: () => ({}), backoff: {} });
  const target = pattern.replace(/\{(\w+)\}/g, (_, name: string) => segment(path![name])) + queryString(query);
  const because = reason ? { 'Usher-Reason': `UTF-8''${encodeURIComponent(reason)}` } : undefined;
  return { http, target, sent: { ...rest, headers: { ...headers, ...because }, again: (error: UsherError) => !NOT_RETRIED.has(error.code) } };
}

/** A list becomes a repeated parameter. Empty values are left out. */
function queryString(query: Record<string, unknown> = {}): string {
  const pairs = Object.entries(query).flatMap(([name, values]) => [values].flat().filter((v) => v !== undefined && v !== null && v !== '').map((v) => [name, String(v)]));
  return pairs.length > 0 ? `?${new URLSearchParams(pairs)}` : '';
}

/** Saves a response as a file. The name that the server gives it comes first. */
export async function saveAs(response: Response, fallbackName: string): Promise<void> {
  const link = document.createElement('a');
  link.download = /filename="([^"]+)"/.exec(response.headers.get('Content-Disposition') ?? '')?.[1] ?? fallbackName;
  link.href = URL.createObjectURL(await response.blob());
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000); // Safari reads it after the click has returned
}
