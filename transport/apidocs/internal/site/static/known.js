/**
 * What this browser tab knows of the server, so that examples work unedited: an event that is on sale, free seats
 * there, and what the reader has created on any page of the documentation.
 *
 * @typedef {{event_id?: string, room?: string, seats?: string[], hold_id?: string, booking_id?: string, ticket?: string,
 *            admission_token?: string, fencing_token?: number}} Known
 */

import { BASE } from './base.js';

const KEY = `usher.docs${BASE}`;

/** The seats and ids that the examples have in the source, by what takes their place. */
const EXAMPLES = {
  hold_id: /\bhold_(?=\w*\d)\w+/g,
  booking_id: /\bbook_(?=\w*\d)\w+/g,
  ticket: /\btick_(?=\w*\d)\w+/g,
  admission_token: /\bua1\.[\w.-]+/g,
  fencing_token: /(?<="fencing_token": |\bfencing_token=|\?token=)\d+/g,
};
const EVENT = /\bmetalist:2030-05-01:19:30\b/g;
const ROOM = /\bmetalist:2030-06-01\b/g; // an event with a waiting room
const SEAT = /\bwest-\d+-\d+-\d+\b/g;

/** How many free seats are kept in mind, and from how few on others are looked for. */
const SPARE = 20;
const FEW = 4;

const DAY = 86_400_000; // in milliseconds

/** @returns {Known} */
function load() {
  try {
    return JSON.parse(sessionStorage.getItem(KEY)) ?? {};
  } catch {
    return {}; // no storage, or nothing that can be read
  }
}

const known = load();

function save() {
  try {
    sessionStorage.setItem(KEY, JSON.stringify(known));
  } catch {
    // then only this page knows
  }
}

/** Puts what is known in the place of an example's ids. @param {string} text */
export function fill(text) {
  for (const [name, example] of Object.entries(EXAMPLES)) {
    if (known[name] !== undefined) text = text.replace(example, String(known[name]));
  }
  if (known.event_id) text = text.replace(EVENT, known.event_id);
  if (known.room) text = text.replace(ROOM, known.room);
  const seats = [...new Set(text.match(SEAT))];
  if (known.seats?.length >= seats.length) text = text.replace(SEAT, (seat) => known.seats[seats.indexOf(seat)]);
  return text;
}

/** Where the reader can make what an example needs. */
const SOURCES = {
  hold_id: ['Hold seats first', '/docs/api/reservations#hold-seats'],
  booking_id: ['Pay for a hold first', '/docs/api/bookings#pay-for-a-hold'],
  ticket: ['Join the queue first', '/docs/api/waiting-room#join-the-queue'],
};

/** Returns words and a link to what has to be done before an example can work, undefined if nothing. @param {string} text  of the example */
export function missing(text) {
  return Object.entries(SOURCES).find(([name]) => known[name] === undefined && text.match(EXAMPLES[name]))?.[1];
}

/** Returns the admission token for the next claim, '' if there is none. */
export const admission = () => known.admission_token ?? '';

/**
 * Remembers the IDs of what the reader has created. Records that were only read may belong to others, and
 * an example must never cancel somebody else's booking.
 *
 * @param {string} method @param {string} path @param {any} answer
 */
export function learn(method, path, answer) {
  const own = method !== 'GET' || Object.keys(EXAMPLES).some((name) => known[name] && path.includes(String(known[name])));
  if (!own || typeof answer !== 'object' || !answer) return;
  for (const name of Object.keys(EXAMPLES)) {
    if (answer[name] !== undefined) known[name] = answer[name];
  }
  const waits = answer.ticket && !answer.admission_token; // not admitted yet
  if (answer.event_id && answer.event_id !== known.event_id && !waits) {
    known.event_id = answer.event_id;
    delete known.seats;
    if (!answer.admission_token) delete known.admission_token;
  }
  const gone = [...(answer.seat_ids ?? []), ...(answer.conflicts ?? []).map((conflict) => conflict.seat_id)];
  known.seats = known.seats?.filter((seat) => !gone.includes(seat));
  save();
}

/** Looks for an event that is on sale, unless one is known or the examples need none. @param {string} examples */
export async function findEvent(examples) {
  if ((known.event_id && known.room !== undefined) || !(examples.match(EVENT) || examples.match(ROOM))) return;
  const now = Date.now();
  const { items = [] } = await read(`/v1/events?limit=100&from=${new Date(now - DAY).toISOString().slice(0, 10)}`);
  const open = items.filter((event) => !(Date.parse(event.onsale_at) > now) && !(Date.parse(event.offsale_at) <= now));
  known.event_id ??= open.find((event) => !event.waiting_room)?.event_id;
  known.room ??= items.find((event) => event.waiting_room)?.event_id ?? null;
  save();
}

/** Looks for free seats of the event, unless some are known or the examples need none. @param {string} examples */
export async function findSeats(examples) {
  if (!known.event_id || known.seats?.length >= FEW || !examples.match(SEAT)) return;
  const { seats = [] } = await read(`/v1/events/${known.event_id}/seats`);
  const free = seats.filter((seat) => seat.status === 'available');
  const beside = (seat, i) => free[i + 1]?.row === seat.row && seats.indexOf(free[i + 1]) === seats.indexOf(seat) + 1;
  const somewhere = Math.random() * (free.length - SPARE); // so that readers do not get in each other's way
  const first = free.findIndex((seat, i) => i >= somewhere && beside(seat, i));
  known.seats = free.slice(Math.max(first, 0)).slice(0, SPARE).map((seat) => seat.seat_id);
  save();
}

/** Returns an answer, or nothing: then the examples stay as they are. @param {string} path */
async function read(path) {
  try {
    const answer = await fetch(BASE + path);
    return answer.ok ? await answer.json() : {};
  } catch {
    return {};
  }
}
