/**
 * Computes a buyer's place from a waiting room's progress document. Go's engine/progress does the same, and both are tested with the same
 * vectors.
 *
 * @typedef {import('../../types/api').components['schemas']['Progress']} Progress
 * @typedef {Progress['lanes'][number]} Lane
 * @typedef {import('./queue.js').Place} Place
 * @typedef {Pick<Place, 'tier'|'drawn_place'|'event_id'|'events'>} Drawn
 *
 * @typedef {object} Outlook
 * @property {Progress['nights'][number]} night  the event to buy for. Its flags are set if they apply to all that the buyer wants
 * @property {number} position  0 in the lobby
 * @property {Place['eta_seconds']} eta
 * @property {boolean} passed   admission has reached the place
 * @property {boolean} near     it has, or will in about a minute
 *
 * @typedef {object} Stock  what is left for those who wait in a line
 * @property {(NonNullable<Progress['nights'][number]['stock']> & {event_id: string})[]} nights  the events that are still for sale
 * @property {number} left  the free seats and places of all nights. Held ones may come back
 * @property {number} requestedAhead  about how many tickets those ahead have requested, for any night; 0 before the draw
 */

/** A lobby or line of more people than this is a crowd, and waits without websockets. It is also the first milestone. */
export const CROWD = 1000;

/** @param {Progress} doc @param {Drawn} place @returns {Outlook|null} null if the document lacks the buyer's lane or events */
export function outlookOf(doc, { tier, drawn_place: drawn = 0, event_id, events }) {
  const index = tier ? doc.lanes.findIndex((l) => l.tier === tier) : 0;
  const lane = doc.lanes[index];
  const wanted = (events?.length ? events : [event_id]).map((id) => doc.nights.findIndex((n) => n.event_id === id)).filter((k) => k >= 0);
  if (!lane || wanted.length === 0) return null;
  const open = wanted.filter((k) => !doc.nights[k].nothing_left);
  const night = { event_id: doc.nights[open[0] ?? wanted[0]].event_id, nothing_left: open.length === 0, sale_over: wanted.every((k) => doc.nights[k].sale_over) };
  const position = drawn && positionOf(doc, index, drawn);
  const passed = drawn > 0 && (drawn <= (lane.check_up_to ?? 0) || wanted.some((k) => drawn < lane.fronts[k]));
  const near = passed || (drawn > 0 && open.some((k) => position - positionOf(doc, index, lane.fronts[k]) < doc.near));
  return { night, position, passed, near, eta: night.nothing_left ? undefined : etaOf(doc, position) };
}

/** @param {Progress} doc @param {Drawn} place @returns {Stock} */
export function stockOf(doc, place) {
  const nights = doc.nights.flatMap(({ event_id, stock }) => (stock ? { event_id, ...stock } : []));
  return { nights, left: nights.reduce((sum, n) => sum + n.left, 0), requestedAhead: requestedBy(doc, (outlookOf(doc, place)?.position || 1) - 1) };
}

/** Returns how many tickets the first n in line have requested. @param {Progress} doc @param {number} n */
function requestedBy({ requested = [] }, n) {
  let [position, tickets] = [0, 0];
  for (let i = 0; i < requested.length; i += 2) {
    if (n < requested[i]) return tickets + Math.floor(((n - position) * (requested[i + 1] - tickets)) / (requested[i] - position));
    [position, tickets] = [requested[i], requested[i + 1]];
  }
  return tickets;
}

/** Returns the rank of a drawn place among those who still wait in its lane. @param {Lane} lane @param {number} drawn */
function rankOf({ runs }, drawn) {
  // `runs` is a flat list of pairs: the length of a stretch of drawn places, and how many of them still wait.
  let offset = drawn - 1;
  let before = 0;
  for (let i = 0; i < runs?.length; i += 2) {
    if (offset < runs[i]) return before + Math.floor((offset * runs[i + 1]) / runs[i]) + 1;
    offset -= runs[i];
    before += runs[i + 1];
  }
  return before + offset + 1; // the document is older than the place
}

const clamp = (/** @type {number} */ n, /** @type {number} */ max) => Math.min(Math.max(n, 0), max);

/** Returns how many people of a tier are due by a value of the admission clock. @param {Lane} lane @param {number} at */
function dueBy({ base = 0, served = 0, share = 1, every = 1, waiting }, at) {
  return clamp(Math.floor(((at - base) * share) / every) - served, waiting);
}

/** @param {Progress} doc @param {number} index  of the lane @param {number} drawn */
function positionOf({ lanes, clock }, index, drawn) {
  const { base = 0, served = 0, share = 1, every = 1 } = lanes[index];
  const rank = rankOf(lanes[index], drawn);
  const due = index === 0 ? clock + rank : base + Math.ceil(((served + rank) * every) / share);
  let position = rank;
  for (const [j, lane] of lanes.entries()) {
    if (j === index) continue;
    position += j === 0 ? clamp(due - clock, lane.waiting) : dueBy(lane, j < index ? due : due - 1); // earlier lanes win ties
  }
  return position;
}

/** @param {Progress} doc @param {number} position  0 in the lobby */
function etaOf(doc, position) {
  const { pace } = doc;
  if (doc.paused || !pace.per_second) return undefined;
  if (!position) return { low: waitFor(doc, 1, 0).low, high: waitFor(doc, doc.in_lobby, 0).high };
  return pace.share ? waitFor(doc, position * pace.share, pace.give_up) : undefined;
}

/** Returns the seconds until n people are admitted. @param {Progress} doc @param {number} n @param {number} giveUp  the share that leaves per second */
function waitFor({ pace, phase, opens_at, server_time }, n, giveUp) {
  const first = Math.min(n, pace.free);
  let t = (first && first / pace.free_per_second) + (n - first) / pace.per_second;
  if (giveUp * t > 0) t *= Math.log1p(giveUp * t) / (giveUp * t);
  const [low, high] = pace.steady ? [0.9 * t, 1.1 * t + 5] : [0.75 * t, 1.5 * t + 15];
  const base = phase === 'before' && opens_at ? Math.max(0, Date.parse(opens_at) - Date.parse(server_time)) / 1000 : 0;
  return { low: Math.min(Math.floor(base + low), 1e9), high: Math.min(Math.ceil(base + high), 1e9) };
}

/** @type {WeakSet<object>} */
const estimates = new WeakSet();

/** Reports whether `estimate` made a place, and not a server. @param {object} place */
export const isEstimate = (place) => estimates.has(place);

/**
 * Returns a place with the fields that a server would send. For a buyer who has not read the drawn place yet, the draw is still in progress.
 *
 * @param {Progress} doc @param {Place} place @param {Outlook} outlook @param {number} now  on the server's clock, in milliseconds
 * @returns {Place}
 */
export function estimate(doc, place, { night, position, eta }, now) {
  const { opens_at, paused, paused_reason, message, rate_per_minute } = doc;
  const before = doc.phase === 'before' && !(now >= Date.parse(opens_at ?? ''));
  const own = position
    ? { phase: doc.phase, position, ahead: position - 1, eta_seconds: eta, reason: doc.held_by_guarantee && 'guarantee' }
    : { phase: before ? 'before' : 'drawing', in_lobby: doc.in_lobby || undefined, eta_seconds: before && eta };
  const fields = { ...place, ...night, ...own, opens_at, paused, paused_reason, message, rate_per_minute, milestone: undefined, server_time: new Date(now).toISOString() };
  const made = /** @type {any} */ (Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined && value !== false)));
  estimates.add(made);
  return made;
}
