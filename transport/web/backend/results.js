import { textOf } from './http.js';

/**
 * @typedef {ConstructorParameters<typeof import('@usherhq/usher').UsherError>[0]} Failure  the fields of an UsherError. The error is made
 *   only when the call gives up, so that it has the caller's stack
 *
 * @typedef {{value?: any, failure?: Failure}} Result  of an attempt. Calls may share a failure, so it is never changed
 */

/** @param {number} status */
export const isSuccess = (status) => (status >= 200 && status < 300) || status === 304;

/**
 * Reads a response whose body is JSON or empty. It rejects if a successful one is truncated.
 *
 * @param {import('./http.js').Reply} reply
 * @returns {Promise<Result>}
 */
export async function resultOf(reply) {
  const { status, header } = reply;
  if (!isSuccess(status)) return refusal(status, parse(await textOf(reply).catch(() => '')), header('retry-after'), header('x-request-id'));
  const value = parse(await textOf(reply));
  return value !== undefined || status === 204 || status === 304 ? { value } : { failure: BAD_ANSWER };
}

/**
 * Returns the result of an error response. If that came from a proxy instead of Usher, only the status is used.
 *
 * @param {number} status
 * @param {any} body
 * @param {string} [retryAfter]  seconds
 * @param {string} [requestId]
 * @returns {Result}
 */
export function refusal(status, body, retryAfter, requestId = '') {
  const problem = typeof body?.code === 'string' ? body : { code: `http_${status}`, retryable: [429, 502, 503, 504].includes(status) };
  return { failure: { outcome: status < 500 ? 'not_applied' : 'unknown', ...problem, status, retryAfter: 1000 * (Number(retryAfter) || 0), requestId } };
}

/** @type {Failure} */
export const BAD_ANSWER = { code: 'bad_answer', outcome: 'unknown', detail: 'the response was not JSON: is base the URL of an Usher server?' };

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

/** @param {string} text @returns {any} undefined if the text is not JSON */
export function parse(text) {
  try {
    return text === '' ? undefined : JSON.parse(text);
  } catch {
    return undefined;
  }
}
