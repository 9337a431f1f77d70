// The shop's routes. Start here: `token`, `invoice`, `tickets` and `webhook` are all that a shop's backend has to do with Usher.
import { Backend, UsherError, buyerToken, verifyWebhook } from '@usherhq/usher/backend';
import { Refusal, readBody, redirect, send, sendFile } from './http.js';
import { Orders } from './orders.js';
import { eventPage, eventsPage, loginPage, problemPage, ticketsPage } from './pages.js';
import { logIn, logOut, readVisitor } from './visitor.js';

/**
 * @typedef {object} Config
 * @property {string} origin       the shop's own address
 * @property {string} server       Usher's
 * @property {import('@usherhq/usher/backend').NewKey} key  its secrets never leave the backend
 * @property {string} hookSecret   Usher signs webhooks with it
 * @property {string} ordersFile
 * @property {string} [stripeKey]  the publishable one
 * @property {string} [bundle]     the directory in which a bundler has put the page's script
 */

/**
 * @typedef {object} Call
 * @property {import('node:http').IncomingMessage} request
 * @property {import('node:http').ServerResponse} response
 * @property {URL} url
 * @property {import('./visitor.js').Visitor} visitor
 * @property {Config} config
 * @property {Backend} usher
 * @property {Orders} orders
 */

/** @type {Record<string, (call: Call) => void|Promise<void>>} */
const ROUTES = {
  'GET /': events,
  'GET /event': event,
  'GET /tickets': tickets,
  'GET /token': token,
  'POST /invoice': invoice,
  'POST /webhook': webhook,
  'POST /login': logIn,
  'POST /logout': logOut,
};

/** @param {Config} config @returns {import('node:http').RequestListener} */
export function createShop(config) {
  const usher = new Backend({ base: config.server, key: config.key.secret });
  const orders = new Orders(config.ordersFile);
  return async (request, response) => {
    const url = new URL(config.origin + (request.url?.startsWith('/') ? request.url : '/'));
    const call = { request, response, url, visitor: readVisitor(request, response, url), config, usher, orders };
    try {
      await route(call);
    } catch (error) {
      const status = error instanceof Refusal ? error.status : error instanceof UsherError && error.status === 404 ? 404 : 500;
      if (status === 500) console.error(`shop: ${request.method} ${url.pathname}:`, error);
      problemPage(call, status);
    }
  };
}

/** @param {Call} call */
function route(call) {
  const { request: { method, headers }, url, config } = call;
  // Usher accepts only the shop's origin, and for browsers localhost is not 127.0.0.1.
  if (headers.host?.startsWith('localhost')) return redirect(call, url.href);
  if (method === 'POST' && headers.origin && headers.origin !== config.origin) throw new Refusal(403); // a form of another website
  return (ROUTES[`${method === 'HEAD' ? 'GET' : method} ${url.pathname}`] ?? sendFile)(call);
}

/** @param {Call} call */
async function events(call) {
  eventsPage(call, (await call.usher.events({ status: 'open' })).items);
}

/** @param {Call} call */
async function event(call) {
  eventPage(call, await call.usher.event(checkedId(call.url.searchParams.get('id'))));
}

/** The client treats a missing id, or one such as "..", as a bug in the caller. @param {string|null} text  from a visitor */
function checkedId(text) {
  if (!text || /^\.+$/.test(text)) throw new Refusal(404);
  return text;
}

/** Signs a token for the buyer who has logged in. The elements request a new one before it expires. @param {Call} call */
function token(call) {
  const { visitor: { holderId }, config: { key, origin } } = call;
  if (!holderId) throw new Refusal(401);
  send(call, 200, 'text/plain', buyerToken(key, { holder_id: holderId, venues: key.venues, origin, seconds: 900 }));
}

/**
 * The shop's own payment: it books the hold, and sends an invoice later. Usher collects nothing for the method `external`, so only the
 * shop's key may use it, and a buyer's token may not.
 *
 * @param {Call} call
 */
async function invoice(call) {
  const { usher, visitor, request } = call;
  if (!visitor.holderId) throw new Refusal(401);
  const form = new URLSearchParams(String(await readBody(request)));
  const [holdId, email] = [checkedId(form.get('hold_id')), form.get('email')?.trim()];
  if (!email || !/^[^@\s]+@[^@\s]+$/.test(email)) return send(call, 422, 'text/plain', visitor.words.badEmail);

  // Only the id comes from the page. Whose hold it is and what it costs comes from Usher.
  const hold = await usher.reservation(holdId, { consistency: 'leader' });
  if (hold.holder_id !== visitor.holderId) throw new Refusal(404);
  try {
    const payment = { method: /** @type {const} */ ('external'), reference: `invoice-${holdId}`, amount: hold.amount };
    await usher.book({ hold_id: holdId, payment, email });
  } catch (error) {
    if (!(error instanceof UsherError) || error.outcome !== 'not_applied') throw error;
    if (error.field === 'email') return send(call, 422, 'text/plain', visitor.words.badEmail);
    // A buyer whose response was lost presses the button again.
    if (error.code !== 'already_booked') return send(call, 422, 'text/plain', visitor.words.notBooked);
  }
  return send(call, 200, 'text/plain', '');
}

/** Finds the events that the buyer has booked. An <usher-tickets> for each does the rest. @param {Call} call */
async function tickets(call) {
  const { usher, orders, visitor: { holderId } } = call;
  if (!holderId) return loginPage(call);
  const fresh = /** @type {const} */ ({ holder_id: holderId, consistency: 'leader' }); // the buyer may have paid a moment ago
  /** @type {import('@usherhq/usher/backend').Booking[]} */
  const bookings = [];
  let after;
  do {
    const page = await usher.bookings({ ...fresh, after });
    bookings.push(...page.items.filter((booking) => booking.status === 'booked'));
    after = page.next;
  } while (after);
  const eventIds = new Set(bookings.map((booking) => booking.event_id));
  return ticketsPage(call, await Promise.all([...eventIds].map(async (id) => ({
    event: await usher.event(id),
    orders: bookings.flatMap((booking) => (booking.event_id === id && orders.of(booking.booking_id)) || []),
  }))));
}

/** Records what was sold. The page's `usher-book` is not enough for that: a tab can be closed, and a page can lie. @param {Call} call */
async function webhook(call) {
  const { request, config, orders } = call;
  let change;
  try {
    change = verifyWebhook(config.hookSecret, request.headers, await readBody(request));
  } catch (error) {
    throw error instanceof UsherError ? new Refusal(401) : error;
  }
  if ('payment_id' in change.data) orders.record(change.id, change.data); // other notifications are not about a booking
  send(call, 200, 'text/plain', ''); // only now: Usher resends the change until it gets this response
}
