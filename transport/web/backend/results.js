import { textOf } from './http.js';

/**
 * @typedef {ConstructorParameters<typeof import('@usherhq/usher').UsherError>[0]} Failure  the fields of an UsherError. The error is made
 *   only when the call gives up, so that it has the caller's stack
 *
 * @typedef {{value?: any, failure?: Failure, cluster?: string}} Result  of an attempt. Calls may share a failure, so it is never changed.
 *   `cluster` is the value of CLUSTER_HEADER
 * @typedef {Result & {base?: string}} CallResult  A failure has the outcome of all attempts, and its server's URL
 */

/** It is in each of Usher's responses to a write, so it tells them from a proxy's. In a request, it names the cluster that may serve it. */
export const CLUSTER_HEADER = 'usher-cluster';

/** Every response that servers of version 19 give to a write has one of these fields. Those servers do not send CLUSTER_HEADER. */
const OWN_FIELDS = `answers booking_id challenge changed chart_id erasure_id event_id event_ids hold_id holder_id items messages
  refund revision room_id seat_ids url venue_id venues waitlisted withdrawn`.split(/\s+/);

/** @param {number} status */
export const isSuccess = (status) => (status >= 200 && status < 300) || status === 304;

/**
 * Reads a response whose body is JSON or empty. It rejects if a successful one is truncated.
 *
 * @param {import('./http.js').Reply} reply
 * @param {string} method
 * @returns {Promise<Result>}
 */
export async function resultOf(reply, method) {
  const { status, header } = reply;
  const cluster = header(CLUSTER_HEADER);
  if (!isSuccess(status)) return { failure: refusal(status, parse(await textOf(reply).catch(() => '')), header('retry-after'), header('x-request-id')) };
  const value = parse(await textOf(reply));
  const isReadable = value !== undefined || status === 204 || status === 304;
  const isUshers = method === 'GET' || cluster !== '' || looksLikeUshers(reply, value);
  return isReadable && isUshers ? { cluster, value } : { failure: BAD_ANSWER };
}

/** Tells Usher's success from a page or a receipt of a proxy. @param {import('./http.js').Reply} reply @param {any} value  its body */
function looksLikeUshers({ status, header }, value) {
  const names = Object.keys(value ?? {});
  if (names.length === 0) return header('x-request-id') !== '' && (status === 202 || status === 204);
  return names.some((name) => OWN_FIELDS.includes(name));
}

/**
 * Reads an error response. If that came from a proxy instead of Usher, only the status is used, and the outcome is unknown: the proxy
 * may have passed the request on before.
 *
 * @param {number} status
 * @param {any} body
 * @param {string} [retryAfter]  seconds
 * @param {string} [requestId]
 * @returns {Failure}
 */
export function refusal(status, body, retryAfter, requestId = '') {
  const isUshers = typeof body?.code === 'string' && typeof body.retryable === 'boolean' && ('help' in body || 'outcome' in body);
  const problem = isUshers ? body : { code: `http_${status}`, retryable: [429, 502, 503, 504].includes(status) };
  return { outcome: 'unknown', ...problem, status, retryAfter: 1000 * (Number(retryAfter) || 0), requestId };
}

/** @type {Failure} */
export const BAD_ANSWER = { code: 'bad_answer', outcome: 'unknown', detail: 'the response did not come from Usher: is base the URL of an Usher server?' };

/**
 * @param {'network'|'timeout'} code
 * @param {boolean} reached  whether the server may have received the call
 * @param {unknown} [cause]
 * @returns {Result}
 */
export function noAnswer(code, reached, cause) {
  const detail = code === 'timeout' ? 'the server did not respond in time' : 'the server could not be reached';
  return { failure: { code, detail, retryable: true, outcome: reached ? 'unknown' : 'not_applied', cause } };
}

/** @param {Failure} failure */
export const isFromProxy = (failure) => failure.code.startsWith('http_');

/** Reports whether the server may be in another cluster, which has other keys. @param {import('./call.js').Call} call @param {Failure} failure */
export const refusesClientsKey = (call, failure) => failure.status === 401 && !('authorization' in call.headers);

/** @param {string} text @returns {any} undefined if the text is not JSON */
export function parse(text) {
  try {
    return text === '' ? undefined : JSON.parse(text);
  } catch {
    return undefined;
  }
}
