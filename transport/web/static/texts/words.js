import { ACCESSIBLE, COMPANION, RESTRICTED } from '../event/chart.js';
import { decimalsOf } from '../event/money.js';
import { isStandalone } from '../event/sale.js';
import ENGLISH from './en.js';
import { explain } from './errorwords.js';

/**
 * @typedef {string|(Partial<Record<Intl.LDMLPluralRule, string>> & {other: string})} Text  a string with `{values}`, or its plural forms
 * @typedef {Record<string, Text>} Texts  by key
 * @typedef {Record<string, string|number|undefined>} Values  `count` chooses the plural form
 * @typedef {string|false|null|undefined} Part  of a list; one that is empty or not a string is left out
 * @typedef {import('../event/chart.js').Chart} Chart
 * @typedef {() => import('../usher.js').EventInfo|undefined} CurrentEvent
 * @typedef {import('../event/money.js').Money & Partial<import('../event/prices.js').FirstPrice>} ShownPrice
 * @typedef {{section: string, row: string, number: string, kind?: string}} SeatNames  `section` is '' if it has no name for buyers
 */

/** The catalogues besides English. The paths are literal, so that bundlers find them. @type {Record<string, () => Promise<{default: Texts}>>} */
const CATALOGUES = {
  ar: () => import('./ar.js'),
  de: () => import('./de.js'),
  es: () => import('./es.js'),
  fr: () => import('./fr.js'),
};

export const CATALOGUE_NAMES = Object.keys(CATALOGUES);

/** The scripts that are written from right to left, by their codes in ISO 15924. */
const RIGHT_TO_LEFT = ['Adlm', 'Arab', 'Hebr', 'Nkoo', 'Rohg', 'Syrc', 'Thaa'];

/** Matches the name of a table, booth or box that already says what it is, and so needs no prefix such as "Table". */
const SAYS_ITS_KIND = /(^|\P{L})(table|tisch|mesa|booth|box|loge|palco)(\P{L}|$)/iu;
/** Matches the name of a section that needs no prefix "Section". */
const SAYS_SECTION = /^(section|sect(eu|o)r|sektor|block?|bloque|box|loge|palco)(\P{L}|$)/iu;

/** In milliseconds. Only the turn of a ballot, and its hold, last longer. */
export const HOUR = 3_600_000;

const VALUE = /\{(\w+)\}/;
const FORMS = ['zero', 'one', 'two', 'few', 'many', 'other'];
const ENGLISH_PLURALS = new Intl.PluralRules('en');

/** The texts of one language, and its way to write numbers, money and dates. Immutable. */
export class Words {
  /** @type {Texts} */
  #texts;
  #event;
  #locales;
  #plurals;
  #numbers;
  #twoDigits;
  /** @type {Map<string, Intl.NumberFormat>} by currency */
  #currencies = new Map();

  /**
   * @param {string} [lang]  a well-formed language tag; loadWords takes any
   * @param {Texts} [texts]  those that are missing are English
   * @param {CurrentEvent} [event]  for the display names of its ticket types and fees
   */
  constructor(lang = 'en', texts = {}, event = undefined) {
    /** The language with its region, for the attribute `lang`. @readonly */
    this.lang = lang;
    /** @readonly @type {'ltr'|'rtl'} */
    this.dir = RIGHT_TO_LEFT.includes(new Intl.Locale(lang).maximize().script) ? 'rtl' : 'ltr';
    this.#texts = { ...texts };
    this.#event = event;
    this.#locales = [lang, 'en']; // otherwise Intl falls back to the device's language for one that it does not know
    this.#plurals = new Intl.PluralRules(this.#locales);
    this.#numbers = new Intl.NumberFormat(this.#locales, { maximumFractionDigits: 6 });
    this.#twoDigits = new Intl.NumberFormat(this.#locales, { minimumIntegerDigits: 2 });
    Object.freeze(this);
  }

  /** Returns the same words for another event. @param {CurrentEvent} event */
  at(event) {
    return new Words(this.lang, this.#texts, event);
  }

  // ---- texts

  /** Reports whether there is a text with this key. @param {string} key */
  has(key) {
    return Object.hasOwn(ENGLISH, key);
  }

  /** Returns what a shop calls a ticket type or a fee in this language; else its display name in the event, else its name. @param {"type"|"fee"} kind @param {string} [name]  none for the base type */
  name(kind, name = '') {
    if (this.#texts[`${kind}.${name}`]) return this.text(`${kind}.${name}`);
    return this.#event?.()?.[kind === 'fee' ? 'fees' : 'ticket_type_info']?.[name]?.display_name ?? name;
  }

  /** Returns a text with its values filled in; the key itself if there is no such text. @param {string} key @param {Values} [values] @returns {string} */
  text(key, values) {
    return this.marked(key, values, (value) => this.#isolate(value)).join('');
  }

  /**
   * Returns a text in pieces, so that its values can be elements: `h('p', {}, ...words.marked(key, { id }, (id) => h('code', {}, id)))`.
   *
   * @template T
   * @param {string} key
   * @param {Values|undefined} values
   * @param {(value: string) => T} mark
   * @returns {(string|T)[]}
   */
  marked(key, values, mark) {
    if (isStandalone(this.#event?.()) && this.has(`standalone.${key}`)) return this.marked(`standalone.${key}`, values, mark);
    const own = this.#texts[key];
    const text = own ?? ENGLISH[key] ?? key;
    // An English text needs English rules: in Russian, 21 has the form `one`.
    const form = typeof text === 'string' ? text : text[(own ? this.#plurals : ENGLISH_PLURALS).select(Number(values?.count))] ?? text.other;
    return form.split(VALUE).map((piece, k) => {
      if (k % 2 === 0) return piece;
      const value = values?.[piece] ?? `{${piece}}`;
      return mark(typeof value === 'number' ? this.number(value) : value);
    });
  }

  /** Keeps a name or an amount in one piece within text from right to left, where `A-12` would otherwise be reordered with its neighbours. */
  #isolate(text) {
    return this.dir === 'rtl' ? `\u2068${text}\u2069` : text;
  }

  /** @param {string} separator @param {Part[]} parts */
  #join(separator, parts) {
    const given = parts.filter((part) => typeof part === 'string' && part !== '');
    if (given.length < 2) return given.join('');
    // The mark gives the list its direction when it is a value of another text.
    return (this.dir === 'rtl' ? '\u200f' : '') + given.map((part) => this.#isolate(part)).join(separator);
  }

  /** @param {Part[]} parts @returns {string} e.g. `Gold, restricted view` */
  list(parts) {
    return this.#join(this.text('join.list'), parts);
  }

  /** Joins parts that have commas in them. @param {Part[]} parts */
  groups(parts) {
    return this.#join(this.text('join.groups'), parts);
  }

  /** @param {Part[]} parts @returns {string} e.g. `Gold · €45.00` */
  facts(parts) {
    return this.#join(this.text('join.facts'), parts);
  }

  /** Joins sentences. A heading or an operator's text gets the full stop that it lacks. @param {...Part} parts */
  sentences(...parts) {
    return this.#join(' ', parts.map((part) => part && (/[\p{Sentence_Terminal}…][\s\p{Quotation_Mark})\u2069]*$/u.test(part) ? part : part + this.text('join.full_stop'))));
  }

  /** Returns an error in plain words, and logs it for developers. @param {import('../client/errors.js').UsherError} error @param {boolean} [paying]  whether a payment failed */
  explain(error, paying = false) {
    return explain(this, error, paying);
  }

  // ---- numbers, money and time

  /** @param {number} n */
  number(n) {
    return this.#numbers.format(n);
  }

  /** @param {import('../event/money.js').Money|undefined|null} money @returns {string} '' when there is no price */
  money(money) {
    if (!money) return '';
    const { amount, currency } = money;
    const digits = decimalsOf(currency);
    try {
      if (!this.#currencies.has(currency)) this.#currencies.set(currency, new Intl.NumberFormat(this.#locales, { style: 'currency', currency, minimumFractionDigits: digits, maximumFractionDigits: digits }));
      return this.#currencies.get(currency).format(amount / 10 ** digits);
    } catch {
      return `${this.number(amount)} ${currency}`; // not an ISO 4217 code: shown in minor units
    }
  }

  /** Like money(), for an amount that the server may yet have to name. @param {import('../event/money.js').Money} [money] */
  due(money) {
    return this.money(money) || '…';
  }

  /** Returns a price with its priceNotes(): `€28.50, including €2.00 per order`. @param {ShownPrice} [price] @param {boolean} [typed] */
  price(price, typed) {
    return this.list([this.money(price), ...this.priceNotes(price, typed)]);
  }

  /** Returns what must stand beside a first price. @param {ShownPrice} [price] @param {boolean} [typed]  whether to name its ticket type @returns {string[]} */
  priceNotes(price, typed = true) {
    const { perOrder, currency, plusTax, type } = price ?? {};
    const cap = typed && this.#event?.()?.ticket_type_info?.[type]?.tickets; // a count of free seats may stand beside the price
    return [perOrder > 0 && this.text('price.per_order', { amount: this.money({ amount: perOrder, currency }) }), plusTax && this.text('price.plus_tax'), typed && type && (this.typeUntil(type) || this.name('type', type)), cap && this.text('price.capped', { count: cap })].filter(Boolean);
  }

  /** Returns a ticket type's name and the last minute of its sale, in the device's time zone; '' if it has no end. @param {string} type */
  typeUntil(type) {
    const last = Date.parse(this.#event?.()?.ticket_type_info?.[type]?.until) - 1;
    return last ? this.text('price.until', { type: this.name('type', type), date: this.moment(last) }) : '';
  }

  /** Returns a text for each tax in an amount: `includes VAT 7 %: €1.64`. @param {import('../checkout/bill.js').Tax[]|undefined} taxes @param {{currency: string}} [of]  absent while the amounts are unknown */
  taxes(taxes, of) {
    return (taxes ?? []).map(({ name, percent, amount }) => this.text('price.includes_tax', { tax: this.text('price.tax', { name, percent }), amount: this.due(of && { ...of, amount }) }));
  }

  /** Writes the time left of a hold or a session. @param {number} ms @returns {string} m:ss, rounded up so that 0:00 means over */
  minutes(ms) {
    const s = Math.ceil(ms / 1000);
    return `${this.number(Math.floor(s / 60))}:${this.#twoDigits.format(s % 60)}`;
  }

  /** Like minutes(), but a long time has its two largest units, rounded down. @param {number} ms @returns {string} e.g. `2 days 3 hr` */
  deadline(ms) {
    if (ms <= HOUR) return this.minutes(ms);
    const all = Object.entries({ day: ms / HOUR / 24, hour: (ms / HOUR) % 24, minute: ms < 24 * HOUR ? (ms / 60_000) % 60 : 0 });
    return all.filter(([, n]) => n >= 1).map(([unit, n]) => Math.floor(n).toLocaleString(this.#locales, { style: 'unit', unit })).join(' ');
  }

  /** Writes a day and a time in the device's time zone. @param {string|number} time */
  moment(time) {
    return new Date(time).toLocaleString(this.#locales, { day: 'numeric', month: 'short', hour: 'numeric', minute: '2-digit' });
  }

  /** Writes a time that may be long. @param {number} ms @returns {string} e.g. `2 days 3:04:05`, `12:05` */
  countdown(ms) {
    const s = Math.ceil(ms / 1000);
    if (s < 3600) return this.minutes(ms);
    const days = Math.floor(s / 86_400);
    const time = [this.number(Math.floor(s / 3600) % 24), this.#twoDigits.format(Math.floor(s / 60) % 60), this.#twoDigits.format(s % 60)].join(':');
    return days ? this.text('time.days', { count: days, time }) : time;
  }

  /** Returns the time left to book as a sentence: below 90 seconds in seconds, else in minutes. Rounds down. @param {number} ms */
  timeToBook(ms) {
    const s = Math.floor(ms / 1000);
    if (ms > HOUR) return `${this.deadline(ms)} ${this.text('hold.timer')}`;
    if (s < 90) return this.text('hold.seconds_left', { count: s });
    return this.text('hold.minutes_left', { count: Math.floor((s + 1) / 60) }); // +1: a hold of 8 minutes has a little less left when its response arrives
  }

  // ---- events

  /** Returns an event's date in its own time zone, with its time and its space if it has them. @param {Partial<Omit<import('../usher.js').EventInfo, 'status'>>} event */
  when(event) {
    // The venue's date and time need no zone, which this browser may not know.
    const starts = new Date(event.event_date ? `${event.event_date}T${event.show_time || '00:00'}Z` : event.starts_at ?? NaN);
    if (Number.isNaN(starts.getTime())) return event.event_id;
    /** @type {Intl.DateTimeFormatOptions} */
    const time = event.show_time ? { hour: 'numeric', minute: '2-digit' } : {};
    const format = new Intl.DateTimeFormat(this.#locales, { weekday: 'short', day: 'numeric', month: 'short', year: 'numeric', ...time, timeZone: event.event_date ? 'UTC' : event.timezone || 'UTC' });
    return event.space ? this.facts([format.format(starts), event.space]) : format.format(starts);
  }

  /** Returns an event's name and date, for a list of events. @param {import('../usher.js').EventInfo} event */
  event(event) {
    return this.facts([event.name, this.when(event), event.status === 'cancelled' && this.text('event.cancelled')]);
  }

  // ---- seats

  /** @param {Chart} chart @param {number} i @returns {string} e.g. `Section 127, row 12, seat 14` */
  place(chart, i) {
    return this.seat(namesOf(chart, i));
  }

  /** Names a seat as place() does, but without a chart. @param {SeatNames} names */
  seat({ section, row, number, kind }) {
    if (section && !kind && !SAYS_SECTION.test(section)) return this.text('seat.place', { section, row, number });
    return this.list([...this.#rowIn(section, row, kind), kind !== 'booth' && this.text('seat.number', { number })]);
  }

  /** @param {Chart} chart @param {number} i @returns {string} e.g. `127 · row 12 · seat 14` */
  shortPlace(chart, i) {
    const { section, row, number, kind } = namesOf(chart, i);
    if (section && !kind) return this.text('seat.short', { section, row, number });
    return this.facts([...this.#rowIn(section, row, kind), kind !== 'booth' && this.text('seat.number', { number })]);
  }

  /** Names several seats, row by row: `west-1, row 3: 4, 5, 6`. @param {Chart} chart @param {number[]} seats */
  together(chart, seats) {
    const rows = new Map();
    for (const i of seats) rows.set(chart.row[i], [...(rows.get(chart.row[i]) ?? []), i]);
    return this.groups([...rows.values()].map((some) => {
      const { section, row, kind } = namesOf(chart, some[0]);
      const numbers = this.list(some.map((i) => chart.numbers[i]));
      if (section && !kind) return this.text('seat.in_row', { section, row, numbers });
      const place = this.list(this.#rowIn(section, row, kind));
      return kind === 'booth' ? place : this.text('seat.numbers', { place, numbers });
    }));
  }

  /** Names a row or table that is sold as a whole. @param {Chart} chart @param {number} r */
  wholeRow(chart, r) {
    const { section, row, kind } = namesOf(chart, chart.rows[r].first);
    if (section && !kind && !SAYS_SECTION.test(section)) return this.text('seat.whole_row', { section, row });
    return this.text('seat.all_of', { place: this.list(this.#rowIn(section, row, kind)) });
  }

  /** Returns the names of a section and a row; only one for a box that is a section too. */
  #rowIn(section, name, kind) {
    return kind && SAYS_ITS_KIND.test(section) && ` ${section} `.includes(` ${name} `) ? [section] : [section, this.rowName({ name, kind })];
  }

  /** @param {string} section @returns {string} e.g. `Section 127`, `Block A` */
  sectionName(section) {
    return SAYS_SECTION.test(section) ? section : this.text('seat.section', { section });
  }

  /** @param {{name: string, kind?: string}} row @returns {string} e.g. `Row 3`, `Table T2` */
  rowName({ name, kind }) {
    return kind && SAYS_ITS_KIND.test(name) ? name : this.text(`seat.${kind ?? 'row'}`, { row: name });
  }

  /** Returns e.g. `2 seats and 3 places`. Places in standing areas have no numbers. @param {number} seats @param {number} [places] */
  count(seats, places = 0) {
    const both = { seats: this.text('count.seats', { count: seats }), places: this.text('count.places', { count: places }) };
    if (!places) return both.seats;
    return seats ? this.text('count.both', both) : both.places;
  }

  /** @param {number} count  of free seats or places @param {boolean} [omitted]  by a package @returns {string} e.g. `5 left`, `sold out` */
  left(count, omitted) {
    return this.text(omitted ? 'map.omitted' : count ? 'map.left' : 'map.sold_out', { count });
  }

  /** @param {number} flags  of a seat @returns {string[]} */
  flags(flags) {
    return [flags & ACCESSIBLE && 'seat.accessible', flags & COMPANION && (this.#event?.()?.pair_companions ? 'seat.companion_paired' : 'seat.companion'), flags & RESTRICTED && 'seat.restricted'].filter(Boolean).map((key) => this.text(key));
  }

  /** @param {{viewers: number, chance: number}|null} look @returns {string} e.g. `1,842 people are looking at this seat, chance 0.05 %` */
  look(look) {
    if (!look || look.viewers < 1) return '';
    const p = look.chance * 100;
    const percent = Number(p >= 10 ? p.toFixed(0) : p >= 1 ? p.toFixed(1) : p.toPrecision(1)); // below 1 % only the size matters
    return this.list([this.text(look.viewers === 1 ? 'heat.only_you' : 'heat.people', { count: look.viewers }), p > 0 && this.text('heat.chance', { percent })]);
  }
}

/** @param {Chart} chart @param {number} i @returns {SeatNames} */
function namesOf(chart, i) {
  const { name: row, kind } = chart.rows[chart.row[i]];
  return { section: chart.sections[chart.section[i]].label, row, number: chart.numbers[i], kind };
}

/**
 * Returns the words of a language, with a shop's own texts. Never rejects: they are English if the language is malformed, if its
 * catalogue cannot be loaded, or if it has neither a catalogue nor texts in `replaced`.
 *
 * @param {string|null|undefined} lang  such as `de`, `de-CH` or `de_AT`
 * @param {Texts|null} [replaced]  errors in it produce a warning in the console
 * @param {CurrentEvent} [event]
 * @returns {Promise<Words>}
 */
export async function loadWords(lang, replaced = {}, event = undefined) {
  const locale = localeOf(lang);
  const own = Object.fromEntries(Object.entries(replaced ?? {}).filter(([key, text]) => isUsable(key, text)));
  const load = CATALOGUES[locale.language];
  try {
    if (load) return new Words(String(locale), { ...(await load()).default, ...own }, event);
    if (locale.language === 'en' || Object.keys(own).some((key) => Object.hasOwn(ENGLISH, key))) return new Words(String(locale), own, event);
  } catch (error) {
    console.warn(`usher: the texts of "${locale.language}" cannot be loaded, so English is used: ${error.message}`);
  }
  return new Words(locale.region ? `en-${locale.region}` : 'en', own, event);
}

/** Returns the first of a browser's languages that there are texts for. @param {readonly string[]} wanted */
export function chooseLanguage(wanted) {
  return wanted.find((lang) => ['en', ...CATALOGUE_NAMES].includes(localeOf(lang).language)) ?? wanted[0];
}

/** Reads a language as pages and servers write it: also `DE`, `de_AT.UTF-8` and `de-AT,de;q=0.9`. What is malformed at its end is left out. */
function localeOf(lang) {
  const subtags = String(lang ?? '').trim().split(/[^\w-]/)[0].split(/[_-]/);
  for (; subtags.length > 0; subtags.pop()) {
    try {
      return new Intl.Locale(subtags.join('-'));
    } catch {
      // Malformed: a shorter tag may do.
    }
  }
  return new Intl.Locale('en');
}

/** Reports whether a shop's text can be shown, and warns if not. */
function isUsable(key, text) {
  const mistake = mistakeIn(key, text);
  if (mistake) console.warn(`usher: texts: "${key}" is ignored: ${mistake}`);
  return !mistake;
}

/** @returns {string} '' if there is none */
function mistakeIn(key, text) {
  if (/^(type|fee)\./.test(key)) return typeof text === 'string' ? '' : 'it must be a string';
  if (!Object.hasOwn(ENGLISH, key)) return 'there is no text with this key';
  const isPlural = () => typeof text?.other === 'string' && Object.entries(text).every(([name, form]) => FORMS.includes(name) && typeof form === 'string');
  if (typeof text !== 'string' && !isPlural()) return `it must be a string, or plural forms (${FORMS.join(', ')}) that include "other"`;
  const forms = (t) => (typeof t === 'string' ? [t] : Object.values(t));
  const names = (t) => forms(t).flatMap((form) => form.split(VALUE).filter((_, k) => k % 2 === 1));
  const unknown = names(text).find((name) => !names(ENGLISH[key]).includes(name));
  return unknown ? `it has no value {${unknown}}` : '';
}
