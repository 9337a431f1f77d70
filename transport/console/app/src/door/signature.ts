// Parses a ticket's QR code, a JWT signed with Ed25519, and verifies it without the server. docs/api/door.md has the format.
import type { Api } from '../api/types';
import type { Guest } from './model';

export type Reading =
  /**
   * `verified` is false if no signature could be checked: the text is a bare ticket id, the phone has no keys, or the browser has
   * no Ed25519. Ids are secret, so decide.ts still admits such a ticket if it is in the phone's downloaded list of valid tickets.
   */
  | { guest: Guest; verified: boolean; why?: undefined }
  | { why: 'invalid'; guest?: undefined }
  | { why: 'foreign'; eventId: string; guest?: undefined };

const bytesOf = (base64url: string) => Uint8Array.from(atob(base64url.replaceAll('-', '+').replaceAll('_', '/')), (character) => character.charCodeAt(0));
const jsonOf = (part: string) => JSON.parse(new TextDecoder().decode(bytesOf(part)));

export const isTicketId = (text: string) => /^tkt_[0-9a-z]{20,}$/i.test(text);

export const isPassId = (text: string) => /^pass_[0-9a-z]{20,}$/i.test(text);

/**
 * Returns the id of a season pass, or undefined for any other text. The id is secret, so finding its hash in the list verifies the
 * pass. There is no hash if the page is not on HTTPS.
 */
export async function readPass(text: string): Promise<{ id: string; hash?: string } | undefined> {
  let id: string;
  try {
    id = (isPassId(text) ? text : jsonOf(text.split('.')[1]).jti).toLowerCase();
  } catch {
    return undefined;
  }
  if (!isPassId(id)) return undefined;
  const sum = await crypto.subtle?.digest('SHA-256', new TextEncoder().encode(id));
  return { id, hash: sum && Array.from(new Uint8Array(sum, 0, 16), (byte) => byte.toString(16).padStart(2, '0')).join('') };
}

/** Reads a scanned code or a ticket id. `keys` are the event's public keys. A ticket for another event is 'foreign'. */
export async function readTicket(text: string, eventId: string, keys: Api['TicketKey'][]): Promise<Reading> {
  if (isTicketId(text)) return { guest: { id: text.toLowerCase(), place: {} }, verified: false };
  const parts = text.split('.');
  let header, claims, signature;
  try {
    [header, claims, signature] = [jsonOf(parts[0]), jsonOf(parts[1]), bytesOf(parts[2])];
  } catch {
    return { why: 'invalid' };
  }
  if (parts.length !== 3 || header?.alg !== 'EdDSA' || typeof claims?.jti !== 'string' || !isTicketId(claims.jti)) return { why: 'invalid' };
  if (claims.aud !== eventId) return { why: 'foreign', eventId: typeof claims.aud === 'string' ? claims.aud : '' };
  const key = keys.find(({ kid }) => kid === header.kid);
  // true: the signature is valid. false: it is wrong. undefined: it was not checked, for lack of the key or of browser support.
  const verified = key && (await verify(key, signature, `${parts[0]}.${parts[1]}`));
  // An unknown key makes the ticket invalid, unless the phone has no keys at all.
  if (keys.length > 0 && (!key || verified === false)) return { why: 'invalid' };
  return { guest: { id: claims.jti, place: verified ? { seat: claims.seat, area: claims.area, type: claims.type } : {} }, verified: Boolean(verified) };
}

/** Returns undefined if the browser cannot tell: it is too old, or the page is not on HTTPS. */
async function verify(key: Api['TicketKey'], signature: BufferSource, signed: string): Promise<boolean | undefined> {
  const imported = await crypto.subtle?.importKey('raw', bytesOf(key.x), 'Ed25519', false, ['verify']).catch(() => undefined);
  return imported && crypto.subtle.verify('Ed25519', imported, signature, new TextEncoder().encode(signed)).catch(() => false);
}
