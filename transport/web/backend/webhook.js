import { Buffer } from 'node:buffer';
import { createHmac, timingSafeEqual } from 'node:crypto';
import { UsherError } from '@usherhq/usher';

/** How far a message's timestamp may be from now, in seconds. */
const TOLERANCE = 300;

/**
 * Verifies a webhook and returns its change, in the same format as the feed. Throws an `UsherError` with the code `bad_webhook` unless
 * Usher signed the message within 5 minutes of now. The same change can be delivered more than once, with the same `id`.
 *
 * @param {string} secret  `whsec_…`, as in the server's `--hook-secret-file`. If it has several lines, any of them may match
 * @param {Headers|Record<string, string|string[]|undefined>} headers  the request's headers
 * @param {string|Uint8Array|ArrayBuffer} body  the raw, unparsed body
 * @returns {import('@usherhq/usher').Api['FeedItem'|'NewsItem'|'OfferItem']}
 */
export function verifyWebhook(secret, headers, body) {
  const keys = keysOf(secret);
  const bytes = bytesOf(body);
  const [id, timestamp, signatures] = ['webhook-id', 'webhook-timestamp', 'webhook-signature'].map((name) => header(headers, name));
  // Full stops separate the signed parts, so one in the id would let two messages share a signature.
  if (id.includes('.') || !/^\d+$/.test(timestamp)) throw refusal('its id or its timestamp is malformed');
  if (Math.abs(Date.now() / 1000 - Number(timestamp)) > TOLERANCE) throw refusal('its timestamp is more than 5 minutes from now');

  const wanted = keys.map((key) => Buffer.from(`v1,${createHmac('sha256', key).update(`${id}.${timestamp}.`).update(bytes).digest('base64')}`));
  const given = signatures.split(' ').map((signature) => Buffer.from(signature));
  if (!given.some((g) => wanted.some((w) => g.length === w.length && timingSafeEqual(g, w)))) throw refusal('no signature matches the secret and the body');
  return { ...JSON.parse(bytes.toString()), id };
}

/** @param {string} secret */
function keysOf(secret) {
  const lines = String(secret).trim().split(/\s+/);
  if (!lines.every((line) => /^whsec_[A-Za-z0-9+/]{32,}={0,2}$/.test(line))) throw new TypeError('usher: verifyWebhook: secret must be "whsec_" followed by at least 24 bytes in base64');
  return lines.map((line) => Buffer.from(line.slice('whsec_'.length), 'base64'));
}

/** @param {unknown} body */
function bytesOf(body) {
  if (typeof body === 'string' || body instanceof Uint8Array) return Buffer.from(body);
  if (body instanceof ArrayBuffer) return Buffer.from(body);
  throw new TypeError('usher: verifyWebhook: body must be the raw text or bytes. Parsed JSON cannot be verified');
}

/** @param {Headers|Record<string, string|string[]|undefined>} headers @param {string} name in lower case */
function header(headers, name) {
  const value = typeof headers.get === 'function' ? headers.get(name) : Object.entries(headers).find(([key]) => key.toLowerCase() === name)?.[1];
  if (!value) throw refusal(`it has no header ${name}`);
  return [value].flat().join(' ');
}

/** @param {string} why */
const refusal = (why) => new UsherError({ code: 'bad_webhook', detail: `the webhook was rejected: ${why}` });
