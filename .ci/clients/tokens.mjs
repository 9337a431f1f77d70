// Signs tokens of buyers with the two usual JWT libraries, and sends good and bad ones.
import assert from 'node:assert/strict';
import jsonwebtoken from 'jsonwebtoken';
import { SignJWT } from 'jose';

const server = process.env.USHER_SERVER;
const event = 'metalist:2030-05-01:19:30';

/** @returns {Promise<{status: number, body: any}>} */
async function ask(path, body, token) {
  const headers = { 'Content-Type': 'application/json', ...(token && { Authorization: `Bearer ${token}` }) };
  const answer = await fetch(server + path, { method: body ? 'POST' : 'GET', headers, body: body && JSON.stringify(body) });
  return { status: answer.status, body: await answer.json() };
}

const { body: key } = await ask('/v1/keys', { name: 'web-shop', role: 'shop' }, process.env.ADMIN_KEY);
const { body: other } = await ask('/v1/keys', { name: 'other-shop', role: 'shop' }, process.env.ADMIN_KEY);

const good = await new SignJWT({ venues: ['metalist'] }).setProtectedHeader({ alg: 'HS256', kid: key.key_id })
  .setSubject('eve').setExpirationTime('1h').sign(new TextEncoder().encode(key.signing_key));
const sign = (claims = {}, options = {}, secret = key.signing_key) =>
  jsonwebtoken.sign({ events: [event], ...claims }, secret, { subject: 'kim', keyid: key.key_id, expiresIn: '1h', ...options });

for (const [seat, token, holder] of [['west-1-3-1', good, 'eve'], ['west-1-3-2', sign(), 'kim']]) {
  const { status, body } = await ask('/v1/reservations', { event_id: event, seat_ids: [seat] }, token);
  assert.deepEqual([status, body.holder_id], [201, holder], JSON.stringify(body));
}

const [head, claims, signature] = sign().split('.');
const changed = Buffer.from(JSON.stringify({ ...JSON.parse(Buffer.from(claims, 'base64url').toString()), sub: 'eve' })).toString('base64url');
const bad = {
  changed: [`${head}.${changed}.${signature}`, /not signed with HS256 and the signing_key/],
  'signed by another shop': [sign({}, {}, other.signing_key), /not signed with HS256 and the signing_key/],
  late: [sign({}, { expiresIn: '-2m' }), /expired/],
  'too long': [sign({}, { expiresIn: '25h' }), /more than 24 hours/],
  unsigned: [sign({}, { algorithm: 'none' }, ''), /not signed with HS256/],
  'without kid': [jsonwebtoken.sign({ sub: 'kim', events: [event] }, key.signing_key, { expiresIn: '1h' }), /no kid/],
};
for (const [name, [token, why]] of Object.entries(bad)) {
  const { status, body } = await ask('/v1/reservations', { event_id: event, seat_ids: ['west-1-3-3'] }, token);
  assert.deepEqual([status, body.code], [401, 'unauthenticated'], `${name}: ${JSON.stringify(body)}`);
  assert.match(body.detail, why, name);
}
console.log(`Tokens: 2 libraries work, ${Object.keys(bad).length} bad tokens are refused`);
