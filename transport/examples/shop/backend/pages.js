// The shop's pages. `eventPage` and `ticketsPage` have Usher's elements.
import { html } from './http.js';
import { sendPage } from './layout.js';

/** @typedef {import('./shop.js').Call} Call */
/** @typedef {import('@usherhq/usher/backend').Event} Event */
/** @typedef {import('@usherhq/usher/backend').Money} Money */

/** @param {Call} call @param {Event} event */
export function eventPage(call, event) {
  const { config: { server, stripeKey }, visitor: { name, words, lang } } = call;
  const settings = html`server="${server}" event="${event.event_id}"`;
  const method = (/** @type {'sandbox'|'stripe'|'invoice'} */ value) => html`
    <label><input type="radio" name="method" value="${value}" autocomplete="off" ${value === 'sandbox' && 'checked'}> ${words[value]}</label>`;
  const buying = html`
    <usher-checkout ${settings} payment="sandbox" stripe-key="${stripeKey}">
      <fieldset id="methods" slot="payment-methods" class="methods">
        <legend>${words.payWith}</legend>
        ${method('sandbox')} ${stripeKey && method('stripe')} ${method('invoice')}
      </fieldset>
      <label id="invoice" slot="payment" class="field" data-failed="${words.notBooked}" hidden>
        ${words.email} <input type="email" autocomplete="email" dir="ltr" required>
      </label>
    </usher-checkout>
    <a id="to-tickets" class="button" href="/tickets" hidden>${words.showTickets}</a>
    ${event.ticket_types && html`<p class="hint">${words.voucherHint}</p>`}`;

  sendPage(call, {
    title: nameOf(event),
    head: loadEarly(call, event),
    main: html`
      <div class="title"><h1><bdi>${nameOf(event)}</bdi></h1><p>${when(event, lang)}</p></div>
      <div class="sale">
        <usher-queue ${settings}></usher-queue>
        <usher-seat-map ${settings} heat="off" counters="off"></usher-seat-map>
        <div class="side">${name ? buying : loginForm(call)}</div>
      </div>`,
  });
}

/**
 * Loads the script, and with it what the elements will ask for first. On a phone each round trip that is saved is half a second.
 *
 * @param {Call} call @param {Event} event
 */
function loadEarly({ config: { server, bundle }, visitor }, { event_id, chart_id, chart_sha256 }) {
  const reads = [
    `${server}/v1/events/${event_id}`,
    `${server}/v1/events/${event_id}/seats?format=packed`,
    `${server}/v1/charts/${chart_id}?sha256=${chart_sha256}&format=compact`,
    ...(visitor.name ? ['/token'] : []),
  ];
  return html`
    <script type="module" src="/shop.js"></script>
    ${!bundle && html`<link rel="modulepreload" href="${server}/elements.js">`}
    ${reads.map((address) => html`<link rel="preload" as="fetch" crossorigin href="${address}">`)}`;
}

/** @param {Call} call @param {Event[]} events */
export function eventsPage(call, events) {
  const { words, lang } = call.visitor;
  const card = (/** @type {Event} */ event) => {
    const [cheapest] = Object.values(event.prices ?? {}).sort((a, b) => a.amount - b.amount);
    const soldOut = event.seats.available === 0 && !event.areas?.some((area) => area.free > 0);
    return html`
      <li class="event">
        <div class="poster" aria-hidden="true">${date(event, lang, { day: 'numeric', month: 'short' })}</div>
        <h2><a href="/event?id=${event.event_id}"><bdi>${nameOf(event)}</bdi></a></h2>
        <p>${when(event, lang)}</p>
        <p class="facts">
          <strong>${soldOut ? words.soldOut : cheapest && words.from.replace('{price}', money(cheapest, lang))}</strong>
          ${event.waiting_room && html`<span class="tag">${words.waitingRoom}</span>`}
        </p>
      </li>`;
  };
  sendPage(call, { title: words.events, main: html`<div class="title"><h1>${words.events}</h1></div><ul class="events">${events.map(card)}</ul>` });
}

/**
 * @typedef {object} Purchase
 * @property {Event} event
 * @property {import('./orders.js').Order[]} orders  those whose webhook has come
 */

/** @param {Call} call @param {Purchase[]} purchases */
export function ticketsPage(call, purchases) {
  const { visitor: { words, lang }, config: { server } } = call;
  const purchase = (/** @type {Purchase} */ { event, orders }) => html`
    <article class="purchase" id="${event.event_id}">
      <h2><bdi>${nameOf(event)}</bdi></h2>
      <p>${[when(event, lang), ...orders.map((order) => `${words.order} ${order.number}`)].join(' · ')}</p>
      <usher-tickets server="${server}" event="${event.event_id}"></usher-tickets>
    </article>`;
  sendPage(call, {
    title: words.tickets,
    head: html`<script type="module" src="/shop.js"></script>`,
    main: html`<div class="title"><h1>${words.tickets}</h1></div>${purchases.length > 0 ? purchases.map(purchase) : html`<p>${words.noTickets}</p>`}`,
  });
}

/** @param {Call} call @param {string} [back] */
export function loginPage(call, back) {
  const { logIn } = call.visitor.words;
  sendPage(call, { title: logIn, main: html`<div class="narrow"><div class="title"><h1>${logIn}</h1></div>${loginForm(call, back)}</div>` });
}

/** @param {Call} call @param {string} back  where the buyer goes afterwards */
function loginForm({ url, visitor: { words } }, back = url.pathname + url.search) {
  return html`
    <form class="card" method="post" action="/login">
      <p>${words.loginHint}</p>
      <input type="hidden" name="back" value="${back}">
      <label class="field">${words.name} <input name="name" autocomplete="name" maxlength="60" pattern=".*\\S.*" required></label>
      <button class="button">${words.logIn}</button>
    </form>`;
}

/** @param {Call} call @param {number} status */
export function problemPage(call, status) {
  const { words } = call.visitor;
  const title = status === 404 ? words.notFound : words.failed;
  sendPage(call, { status, title, main: html`<div class="title"><h1>${title}</h1></div><p><a href="/">${words.events}</a></p>` });
}

/** @param {Event} event */
const nameOf = (event) => event.name ?? event.event_id;

/** Times are those of the venue, wherever the buyer is. @param {Event} event @param {string} lang @param {Intl.DateTimeFormatOptions} form */
const date = (event, lang, form) => new Date(`${event.event_date}T${event.show_time ?? '00:00'}Z`).toLocaleString(lang, { ...form, timeZone: 'UTC' });

/** @param {Event} event @param {string} lang */
const when = (event, lang) => date(event, lang, { dateStyle: 'full', timeStyle: event.show_time ? 'short' : undefined });

/** Usher's amounts are in minor units, such as cents. @param {Money} price @param {string} lang */
function money({ amount, currency }, lang) {
  const format = new Intl.NumberFormat(lang, { style: 'currency', currency });
  return format.format(amount / 10 ** (format.resolvedOptions().maximumFractionDigits ?? 2));
}
