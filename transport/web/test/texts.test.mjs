import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { pathToFileURL } from 'node:url';
import { UsherError } from '../static/client/errors.js';
import { STATES } from '../static/client/packed.js';
import english from '../static/texts/en.js';
import { Words, chooseLanguage, loadWords } from '../static/texts/words.js';
import { apiCodes } from './codes.mjs';

const LANGUAGES = ['en', 'de', 'fr', 'es', 'ar'];
const KEYS = Object.keys(english);
/** The errors that no call of a buyer can get. */
const OF_OPERATORS = new Set([
  'already_created', 'bad_chart', 'bad_notice', 'chart_in_use', 'cluster_refused', 'count_changed', 'draft_changed', 'event_exists', 'event_in_use',
  'feed_reset', 'has_dependents', 'identity_provider_failed', 'node_removed', 'room_in_use', 'skip_refused', 'staff_exists', 'superseded', 'till_closed',
  'too_many_invitations', 'too_many_keys', 'too_many_lines', 'too_many_sessions', 'too_many_staff', 'too_many_vouchers', 'too_many_webhooks',
  'unknown_checkin', 'unknown_draft', 'unknown_erasure', 'unknown_key', 'unknown_node', 'unknown_session', 'unknown_staff', 'unknown_webhook',
  'webhook_exists',
]);
const CODES = [...apiCodes().difference(OF_OPERATORS), 'network', 'timeout', 'bad_answer'];
const sources = new URL('../static/', import.meta.url);

const formsOf = (text) => (typeof text === 'string' ? [text] : Object.values(text));
const valuesOf = (text) => [...new Set(formsOf(text).flatMap((form) => form.match(/\{[^}]*\}?|\}/g) ?? []))].sort();
const warnings = () => console.warn.mock.calls.map((call) => call.arguments[0]);
/** Returns a text with plain spaces, and without the marks for its direction. */
const plain = (text) => text.replace(/[\u200e\u200f\u2068\u2069]/g, '').replace(/\s/g, ' ');

test.beforeEach((t) => t.mock.method(console, 'warn', () => {}));

for (const lang of LANGUAGES) {
  const { default: texts } = await import(`../static/texts/${lang}.js`);

  test(`${lang} has the keys and the values of English, as plain data`, () => {
    assert.deepEqual(Object.keys(texts).sort(), [...KEYS].sort());
    assert.deepEqual(JSON.parse(JSON.stringify(texts)), texts);
    for (const key of KEYS) {
      assert.deepEqual(valuesOf(texts[key]), valuesOf(english[key]), key);
      for (const form of formsOf(texts[key])) assert.notEqual(form.trim(), '', key);
    }
  });

  test(`${lang} has the plural forms that it needs`, () => {
    const rules = new Intl.PluralRules(lang);
    const needed = [...new Set(Array.from({ length: 200 }, (_, n) => rules.select(n)))].sort(); // without `many` of French and Spanish, which is for whole millions
    const named = (text) => valuesOf(text).filter((value) => value !== '{count}');
    const plurals = Object.entries(texts).filter(([, text]) => typeof text !== 'string');
    assert.ok(plurals.length > 10);
    for (const [key, text] of plurals) {
      assert.deepEqual(Object.keys(text).sort(), needed, key);
      assert.match(text.other, /\{count\}/, key);
      for (const form of formsOf(text)) assert.deepEqual(named(form), named(text), key);
    }
  });

  test(`${lang} has a text for every error code that a buyer can get`, async () => {
    const words = await loadWords(lang);
    const own = new Set(Object.values(texts));
    for (const code of CODES) assert.ok(own.has(words.explain(new UsherError({ code, status: 409 }))), `transport has the code ${code}: say in static/texts what a buyer is to read`);
  });
}

/** Returns the keys that the sources name, and the beginnings of those that they put together, such as `sale.title.`. */
function usedKeys() {
  const groups = new Set(KEYS.map((key) => key.split('.')[0]));
  const [whole, begun] = [new Set(), new Set()];
  for (const name of readdirSync(sources, { recursive: true })) {
    if (!name.endsWith('.js') || /^(client|altcha)\b|^usher\.js$|^texts.[a-z]{2}\.js$/.test(name)) continue;
    const code = readFileSync(new URL(name, sources), 'utf8').replace(/\/\*.*?\*\//gs, '');
    for (const [, call = '', key, group, end] of code.matchAll(/(\w+\()?['`](([a-z]+)\.[\w.]*)('|\$\{)/g)) {
      const isKey = call === 'text(' || call === 'marked(' || (groups.has(group) && !/^(h|querySelector(All)?|closest|matches)\($/.test(call)); // h() takes `tag.class`
      if (isKey) (end === "'" ? whole : begun).add(key);
    }
  }
  return { whole: [...whole], begun: [...begun] };
}

/** Keys that a released page may set, and that no view shows any more. */
const RETIRED = ['basket.total_before_fees', 'cancel.no_places', 'resale.at_most'];

test('every key is used', () => {
  const { whole, begun } = usedKeys();
  const isUsed = (key) => whole.includes(key) || begun.some((start) => key.startsWith(start) && (start !== 'error.' || CODES.includes(key.slice(start.length))));
  assert.deepEqual(KEYS.filter((key) => !isUsed(key) && !RETIRED.includes(key)), []);
});

test('every key that is used exists', () => {
  const { whole, begun } = usedKeys();
  const marks = ['selected', 'mine', 'booked', 'lost'];
  const made = Object.entries({
    'seat.state.': STATES,
    'status.seats.': STATES,
    'seat.mark.': marks,
    'tooltip.': marks,
    'status.connection.': ['live', 'connecting', 'reconnecting', 'polling', 'stale', 'closed'],
    'sale.title.': ['before', 'open', 'out', 'nothing', 'over', 'cancelled', 'guest', 'ended'],
    'sale.hint.': ['before', 'out', 'nothing', 'over', 'guest', 'ended'],
    'payment.stage.': ['paying', 'late', 'returning', 'returned', 'released'],
  }).flatMap(([start, ends]) => ends.map((end) => start + end));
  assert.deepEqual([...whole, ...made].filter((key) => !KEYS.includes(key)), []);
  assert.deepEqual(begun.filter((start) => !KEYS.some((key) => key.startsWith(start))), []);
});

test('a language is read as people write it, and else is English', async () => {
  for (const [given, lang, total] of [
    ['de', 'de', 'Gesamt'], ['DE', 'de', 'Gesamt'], [' de_AT ', 'de-AT', 'Gesamt'], ['de_AT.UTF-8', 'de-AT', 'Gesamt'], ['de-ch,de;q=0.9', 'de-CH', 'Gesamt'],
    ['de-', 'de', 'Gesamt'], ['deu', 'de', 'Gesamt'], ['en-GB', 'en-GB', 'Total'], ['it-CH', 'en-CH', 'Total'], ['he', 'en', 'Total'], ['xx', 'en', 'Total'],
    ['', 'en', 'Total'], [undefined, 'en', 'Total'], [null, 'en', 'Total'], ['*', 'en', 'Total'], ['constructor', 'en', 'Total'], ['../de', 'en', 'Total'], [7, 'en', 'Total'],
  ]) {
    const words = await loadWords(given, null);
    assert.deepEqual([words.lang, words.dir, words.text('basket.total')], [lang, 'ltr', total], String(given));
  }
  assert.deepEqual(warnings(), []);
});

test('a catalogue that cannot be loaded gives English', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'usher-texts-'));
  t.after(() => rmSync(folder, { recursive: true }));
  cpSync(sources, folder, { recursive: true, filter: (path) => !/\bar\.js$/.test(path) });
  writeFileSync(join(folder, 'package.json'), '{"type": "module"}');
  const without = await import(pathToFileURL(join(folder, 'texts/words.js')));
  const words = await without.loadWords('ar', { 'basket.clear': 'Empty' });
  assert.deepEqual([words.lang, words.dir, words.text('basket.total'), words.text('basket.clear')], ['en', 'ltr', 'Total', 'Empty']);
  assert.match(warnings().join(), /"ar" cannot be loaded/);
});

test("an event's date needs no time zone that the browser knows", async () => {
  const words = await loadWords('en-GB');
  assert.match(words.when({ event_id: 'e', event_date: '2030-05-01', show_time: '19:30', starts_at: '2030-05-01T17:30:00Z', timezone: 'posix/Europe/Berlin' }), /1 May 2030.* 19:30/);
  assert.match(words.when({ event_id: 'e', event_date: '2027-09-05', starts_at: '2027-09-05T03:00:00Z', timezone: 'America/Santiago' }), /5 Sept? 2027/);
});

test('numbers, money and dates are written as in the region', async () => {
  const event = { event_id: 'e', starts_at: '2030-05-01T17:30:00Z', show_time: '19:30', timezone: 'Europe/Berlin' };
  for (const [lang, money, when] of [
    ['en-US', /^€1,234\.50$/, /May 1, 2030.* 7:30 PM/], ['en-GB', /^€1,234\.50$/, /1 May 2030.* 19:30/], ['de', /^1\.234,50 €$/, /1\. Mai 2030.* 19:30/],
    ['de-AT', /^€ 1\.234,50$/, /1\. Mai 2030/], ['de-CH', /1['’]234\.50$/, /1\. Mai 2030/], ['fr', /^1 234,50 €$/, /1 mai 2030/], ['ar-EG', /١٬٢٣٤٫٥٠/, /مايو ٢٠٣٠/],
  ]) {
    const words = await loadWords(lang);
    assert.match(plain(words.money({ amount: 123_450, currency: 'EUR' })), money, lang);
    assert.match(plain(words.when(event)), when, lang);
  }
  assert.equal((await loadWords('de')).text('queue.ahead', { count: 12_481 }), '12.481 Personen sind vor Ihnen.');
  assert.equal((await loadWords('ar-EG')).minutes(65_000), '١:٠٥');
});

test('Arabic has six plural forms, and keeps names in one piece', async () => {
  const words = await loadWords('ar-u-nu-latn');
  assert.equal(words.dir, 'rtl');
  assert.deepEqual([0, 1, 2, 3, 11, 100].map((n) => plain(words.count(n))), ['0 مقعد', 'مقعد واحد', 'مقعدان', '3 مقاعد', '11 مقعدًا', '100 مقعد']);
  assert.equal(words.text('seat.section', { section: 'A-12' }), 'القسم \u2068A-12\u2069');
  assert.equal(words.list(['4', '', false, '5']), '\u200f\u20684\u2069، \u20685\u2069');
  assert.equal(new Words().text('seat.section', { section: 'A-12' }), 'Section A-12');
});

test('a shop replaces texts, and others keep theirs', async () => {
  const texts = { 'basket.book_for': 'Her damit für {amount}', 'count.seats': { one: 'ein Stuhl', other: '{count} Stühle' }, 'error.hold_expired': 'Zu spät.', 'sandbox.hint': '' };
  const words = await loadWords('de', texts);
  texts['sandbox.hint'] = 'changed later';
  assert.equal(words.text('basket.book_for', { amount: '$& {amount}' }), 'Her damit für $& {amount}');
  assert.deepEqual([words.count(1), words.count(2, 1)], ['ein Stuhl', '2 Stühle und 1 Stehplatz']);
  assert.equal(words.explain(new UsherError({ code: 'hold_expired' })), 'Zu spät.');
  assert.equal(words.text('sandbox.hint'), '');
  assert.equal((await loadWords('de')).count(1), '1 Sitzplatz');
  assert.deepEqual(warnings(), []);
});

test('a mistake in a shop’s text is named, and the text is ignored', async () => {
  for (const [key, text, warning] of [
    ['basket.totl', 'Sum', /"basket.totl".*no text with this key/], ['toString', 'Sum', /no text with this key/], ['basket.total', 'Sum {price}', /no value \{price\}/],
    ['basket.total', null, /must be a string/], ['basket.total', 5, /must be a string/], ['count.seats', { one: 'a chair' }, /include "other"/], ['count.seats', { single: 'a chair', other: 'chairs' }, /zero, one, two/],
  ]) {
    console.warn.mock.resetCalls();
    const words = await loadWords('en', { [key]: text, 'basket.clear': 'Empty' });
    assert.deepEqual([words.text('basket.total'), words.count(2), words.text('basket.clear')], ['Total', '2 seats', 'Empty']);
    assert.equal(warnings().length, 1);
    assert.match(warnings()[0], warning);
  }
});

test('a shop brings a language of its own, and what it leaves out is English', async () => {
  const hebrew = await loadWords('he-IL', { 'count.seats': { one: 'מושב אחד', two: 'שני מושבים', other: '{count} מושבים' } });
  assert.deepEqual([hebrew.lang, hebrew.dir, hebrew.count(2), hebrew.text('basket.total')], ['he-IL', 'rtl', 'שני מושבים', 'Total']);
  const russian = await loadWords('ru', { 'count.seats': { one: '{count} место', few: '{count} места', other: '{count} мест' } });
  assert.deepEqual([russian.dir, russian.count(21), russian.count(5), russian.count(0, 21)], ['ltr', '21 место', '5 мест', '21 places']);
});

test('a shop names its ticket types and fees, which alone makes no language', async () => {
  const names = { 'type.child': 'Kind', 'fee.service': 'Gebühr' };
  const words = await loadWords('de', names);
  assert.deepEqual([words.name('type', 'child'), words.name('fee', 'service'), words.name('fee', 'child')], ['Kind', 'Gebühr', 'child']);
  const hebrew = await loadWords('he', names);
  assert.deepEqual([hebrew.lang, hebrew.dir, hebrew.name('type', 'child')], ['en', 'ltr', 'Kind']);
  assert.deepEqual(warnings(), []);
});

test('of a browser’s languages, the first with texts is taken', () => {
  assert.deepEqual([['it', 'fr-CH', 'en'], ['en-GB', 'de'], ['it', 'pl']].map(chooseLanguage), ['fr-CH', 'en-GB', 'it']);
});

test('sentences get the full stop that they lack', () => {
  assert.equal(new Words().sentences('Sold out', false, '', 'Rain!', 'It says “closed.”', 'لماذا؟', 'Wait…'), 'Sold out. Rain! It says “closed.” لماذا؟ Wait…');
});

test('the end of a hold does not promise that its seats are on sale: a waiting list may have them', () => {
  assert.doesNotMatch(new Words().text('error.hold_expired'), /on sale/);
});
