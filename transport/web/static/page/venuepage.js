import { button, icon } from '../elements/controls.js';
import { fill, h } from '../elements/dom.js';
import { venueFacts } from '../elements/venue.js';
import { isOver } from '../event/sale.js';
import { fateWords } from '../event/settings.js';
import { findTickets } from '../guests/find.js';
import { sendsMail } from '../guests/mail.js';
import { UsherError } from '../usher.js';
import { $, addressOf, openSurface, showDates, showTitle, showVenue } from './frame.js';
import { earliestDate, isComing, saleOf } from './programme.js';

/** @typedef {import('../texts/words.js').Words} Words */

const PAGE_SIZE = 20;

/** Shows a venue's coming events. @param {import('../usher.js').Usher} usher @param {Words} words @param {string} venueId @param {HTMLElement|false} saved  the link to the tickets on this device */
export async function venuePage(usher, words, venueId, saved) {
  const { host, box } = openSurface(words);
  const [list, end] = [h('ul.programme'), h('div.stack')];
  const query = { venue_id: venueId, from: earliestDate(), limit: PAGE_SIZE, after: undefined };
  const more = (key) => button('quiet', 'more-events', words.text(key), async ({ currentTarget }) => {
    Object.assign(currentTarget, { disabled: true });
    const had = list.children.length;
    await load();
    (list.children[had]?.querySelector('a') ?? end.querySelector('button'))?.focus();
  });
  /** The nights of a run that have one name get one row, that of the next. */
  const shown = new Set();
  const add = (/** @type {import('../usher.js').EventInfo} */ event) => {
    const key = event.series ? JSON.stringify([event.series, event.name]) : event.event_id;
    if (!shown.has(key)) list.append(row(usher, words, event));
    if (!isOver(event, Date.now())) shown.add(key);
  };
  const load = async () => {
    const had = list.children.length;
    try {
      do {
        const { items, next } = await usher.events(query);
        items.filter((event) => isComing(event, Date.now())).forEach(add);
        query.after = next;
      } while (query.after && list.children.length === had);
      fill(end, query.after && more('venue.more'), list.children.length === 0 && h('p.no-events', {}, icon('calendar'), words.text('venue.none')));
    } catch (error) {
      if (!(error instanceof UsherError)) throw error;
      fill(end, h('p.notice.warn', { role: 'alert' }, words.explain(error)), more('sale.try_again'));
    }
  };
  fill(box, saved);
  const [venue, mails] = await Promise.all([usher.venue(venueId).catch(() => undefined), sendsMail(usher), load()]);
  showVenue(usher, venue, false);
  showTitle(venue?.name || (list.children.length > 0 ? venueId : words.text('page.events'))); // anybody can write an id into a link
  const find = mails && findTickets(usher, words, venueId);
  const toFind = () => Object.assign(find, { open: true }).querySelector('input').focus();
  fill($('menus'), find && button('chip', 'my-tickets', words.text('page.tickets'), toFind, { icon: 'ticket' }));
  fill(box, saved, h('h2', {}, words.text('venue.coming')), list, end, find, venueFacts(words, venue));
  host.dataset.state = 'ready';
}

/** @param {import('../usher.js').Usher} usher @param {Words} words @param {import('../usher.js').EventInfo} event */
function row(usher, words, event) {
  const sale = saleOf(event, Date.now());
  const format = (time, options) => new Date(time).toLocaleString([words.lang, 'en'], options);
  const day = (options) => format(event.event_date, { ...options, timeZone: 'UTC' });
  const status = sale === 'before' ? words.text('venue.opens', { time: format(event.onsale_at, { dateStyle: 'medium', timeStyle: 'short' }) }) : words.text(sale === 'open' ? 'venue.on_sale' : `sale.title.${sale}`);
  return h('li', { 'data-sale': sale }, h('a', { href: addressOf({ event: event.event_id }) },
    h('span.day', { 'aria-hidden': true }, day({ month: 'short' }), h('b', {}, day({ day: 'numeric' }))),
    h('span.what', {},
      h('strong', {}, h('bdi', {}, event.name || words.when(event))),
      h('span.hint', {}, words.facts([event.name && words.when(event), sale !== 'cancelled' && fateWords(words, event)])),
      h(`span.badge.${{ open: 'good', before: 'info', cancelled: 'warn' }[sale] ?? 'plain'}`, {}, status)),
    icon('next')),
  event.series && button('link', 'dates', words.text('run.dates'), () => showDates(usher, words, event), { icon: 'calendar', 'aria-haspopup': 'dialog', 'aria-description': event.name }));
}
