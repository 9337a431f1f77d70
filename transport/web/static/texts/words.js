import { ACCESSIBLE, COMPANION, RESTRICTED } from '../event/chart.js';

/** @param {import('../event/chart.js').Chart} chart @param {number} i @returns {string} e.g. `Section 127, row 12, seat 14` */
export function place(chart, i) {
  return `Section ${chart.sections[chart.section[i]].name}, row ${chart.rows[chart.row[i]].name}, seat ${chart.numbers[i]}`;
}

/** Names several seats, row by row: `west-1, row 3: 4, 5, 6`. @param {import('../event/chart.js').Chart} chart @param {number[]} seats */
export function together(chart, seats) {
  const rows = new Map();
  for (const i of seats) rows.set(chart.row[i], [...(rows.get(chart.row[i]) ?? []), chart.numbers[i]]);
  return [...rows].map(([r, numbers]) => `${chart.sections[chart.rows[r].section].name}, row ${chart.rows[r].name}: ${numbers.join(', ')}`).join('; ');
}

/** @param {number} flags @returns {string[]} */
export function flagWords(flags) {
  const words = [];
  if (flags & ACCESSIBLE) words.push('wheelchair accessible');
  if (flags & COMPANION) words.push('companion seat');
  if (flags & RESTRICTED) words.push('restricted view');
  return words;
}

/** Returns e.g. `one seat` or `3 seats`. */
export function seatsWord(n) {
  return n === 1 ? 'one seat' : `${n} seats`;
}

/** Returns e.g. `2 seats and 3 places`. Places in standing areas have no numbers. */
export function countWord(seats, places) {
  const standing = places === 1 ? 'one place' : `${places} places`;
  if (!places) return seatsWord(seats);
  return seats ? `${seatsWord(seats)} and ${standing}` : standing;
}

/** Returns an event's date in its own time zone, with its time if it has one: a hotel night has none. @param {import('../usher.js').EventInfo} event */
export function whenWords(event) {
  const starts = new Date(event.starts_at ?? NaN);
  if (Number.isNaN(starts.getTime())) return event.event_id;
  /** @type {Intl.DateTimeFormatOptions} */
  const time = event.show_time ? { hour: 'numeric', minute: '2-digit' } : {};
  return new Intl.DateTimeFormat(undefined, { weekday: 'short', day: 'numeric', month: 'short', year: 'numeric', ...time, timeZone: event.timezone || 'UTC' }).format(starts);
}

/** Returns an event's name and date, for a list of events. @param {import('../usher.js').EventInfo} event */
export function eventWords(event) {
  return [event.name, whenWords(event), event.status === 'cancelled' && 'cancelled'].filter(Boolean).join(' · ');
}

const PEOPLE = new Intl.NumberFormat();
const PERCENT = new Intl.NumberFormat(undefined, { maximumFractionDigits: 6 });

/** @param {{viewers: number, chance: number}|null} look @returns {string} e.g. `1,842 people look at this seat, chance 0.05 %` */
export function lookWords(look) {
  if (!look || look.viewers < 1) return '';
  const who = look.viewers === 1 ? 'Only you look' : `${PEOPLE.format(look.viewers)} people look`;
  return `${who} at this seat${look.chance > 0 ? `, chance ${percent(look.chance)}` : ''}`;
}

/** Writes a share in percent. Below 1 % it has one significant digit: only its size matters. */
function percent(share) {
  const p = share * 100;
  return `${PERCENT.format(Number(p >= 10 ? p.toFixed(0) : p >= 1 ? p.toFixed(1) : p.toPrecision(1)))} %`;
}
