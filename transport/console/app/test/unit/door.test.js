import assert from 'node:assert/strict';
import { generateKeyPairSync, sign } from 'node:crypto';
import { test } from 'node:test';
import tables from '../../generated/keyboard.json';
import { recoverTicket } from '../../src/door/keyboard';
import { TicketList } from '../../src/door/list';
import { Sightings } from '../../src/door/sightings';
import { readTicket } from '../../src/door/signature';

const ID = 'tkt_0000000000000001abcdefgh';
const pair = generateKeyPairSync('ed25519');
const keys = /** @type {any} */ ([{ ...pair.publicKey.export({ format: 'jwk' }), kid: 'k' }]);

function ticketOf(claims, header = { alg: 'EdDSA', kid: 'k' }) {
  const signed = [header, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  return `${signed}.${sign(null, Buffer.from(signed), pair.privateKey).toString('base64url')}`;
}

test('only a ticket that the event’s key has signed is verified', async () => {
  const good = ticketOf({ jti: ID, aud: 'e', seat: 'A-1' });
  assert.deepEqual(await readTicket(good, 'e', keys), { guest: { id: ID, place: { seat: 'A-1', area: undefined, type: undefined } }, verified: true });
  assert.equal((await readTicket(good, 'other', keys)).why, 'foreign');
  assert.deepEqual(await readTicket(ID.toUpperCase(), 'e', keys), { guest: { id: ID, place: {} }, verified: false });
  const [header, , signature] = good.split('.');
  const changed = [header, ticketOf({ jti: ID, aud: 'e', seat: 'A-2' }).split('.')[1], signature].join('.');
  const claims = { jti: ID, aud: 'e' };
  for (const text of [changed, good.slice(0, -8), `${good}.x`, ticketOf(claims, { alg: 'none', kid: 'k' }), ticketOf(claims, { alg: 'EdDSA', kid: 'x' }), ticketOf(null), 'https://example.org/', '']) {
    assert.deepEqual(await readTicket(text, 'e', keys), { why: 'invalid' }, text);
  }
});

test('each layout that the server undoes is undone', () => {
  const ticket = `${tables.header}${tables.alphabet}`;
  const typed = (layout) => [...ticket].map((character) => [...layout][tables.alphabet.indexOf(character)]).join('');
  const withCapsLock = ['ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_.', 'ABCDEFGHIJKLMNOPQRSTUVWXZYabcdefghijklmnopqrstuvwxzy0123456789ẞ?.'];
  assert.ok(tables.layouts.length > 15 && tables.shiftLocked.length > 0);
  for (const layout of [tables.alphabet, ...tables.layouts, ...tables.shiftLocked, ...withCapsLock]) assert.equal(recoverTicket(typed(layout)), ticket, layout);
  assert.equal(recoverTicket(ticket.toUpperCase()), undefined);
  assert.equal(recoverTicket(ticket.toUpperCase(), ticket), ticket); // Caps Lock on a Mac: only the keys tell
});

test('a later copy of a booking replaces an earlier one, in whatever order the pages are parsed', () => {
  const party = (id, ...tickets) => ({ id, buyer: 'Søren Groß', guests: tickets.map((ticket) => ({ id: ticket, place: { seat: `S-${ticket}` } })) });
  const pages = [[party('a', '1', '2'), party('b', '3')], [party('a', '2', '4')], [party('b')]].map((page) => JSON.stringify(page));
  for (const order of ['12345', '54321', '24135']) {
    const list = new TicketList(pages);
    const found = Object.fromEntries([...order].map((id) => [id, /** @type {any} */ (list.find(id))?.id ?? list.find(id)]));
    assert.deepEqual(found, { 1: 'ended', 2: '2', 3: 'ended', 4: '4', 5: undefined }, order);
    for (const copy of [list, new TicketList(list.compacted())]) {
      while (!copy.isRead) copy.readSome();
      assert.deepEqual(['gross sor', 's4', 'oren', '-'].map((query) => copy.search(query, 9).length), [2, 1, 0, 0]);
    }
  }
});

test('a code is scanned again only after it was taken away', () => {
  const sightings = new Sightings();
  const frames = (visible, from, count) => Array.from({ length: count }, (_, i) => sightings.next(visible, from + 100 * i)).filter(Boolean);
  assert.deepEqual(frames(['a', 'b'], 0, 100), ['a']);
  assert.deepEqual([frames([], 10_000, 10), frames(['a'], 11_000, 5)], [[], []], 'a blurred second');
  assert.deepEqual([frames([], 60_000, 1), frames(['a'], 60_100, 5)], [[], []], 'a page that was frozen');
  assert.deepEqual([frames(['b'], 61_000, 30), frames(['a'], 64_000, 5)], [['b'], ['a']]);
});
