import { iconButton } from '../elements/controls.js';
import { fill, h } from '../elements/dom.js';
import { addStyles, dateFormat, readNights, spanOf } from './shared.js';

/**
 * @typedef {import('./shared.js').Night} Night
 *
 * @typedef {object} Page
 * @property {import('../usher.js').Usher} usher
 * @property {import('../texts/words.js').Words} words
 * @property {import('../usher.js').EventInfo} event
 * @property {(page: {event: string, package?: string}) => string} addressOf
 */

const DAY = 86_400_000;
/** A night with at most this many places left says how many. */
const FEW = 20;

const monthOf = (/** @type {{event_date: string}} */ night) => night.event_date.slice(0, 7);

/** Fills a box with a run's packages, and with its nights, one month at a time. @param {HTMLElement} box @param {Page} page */
export async function calendar(box, page) {
  const { usher, words, event } = page;
  const [nights, { items }] = await Promise.all([readNights(usher, event.event_id), usher.packages(event.event_id)]);
  const packages = items.filter(({ status }) => status === 'open').map((offered) => packageRow(page, offered));
  const months = [...new Set(nights.map(monthOf))];
  const name = (month) => month && dateFormat(words, { month: 'long', year: 'numeric' }).format(Date.parse(month));
  const body = h('div');
  const show = (/** @type {number} */ k) => {
    const turn = (way, to) => iconButton(way, `month-${way}`, name(months[to]), () => {
      show(to);
      /** @type {HTMLElement} */ (body.querySelector(`[data-key=month-${way}]:enabled`) ?? body.querySelector('h3')).focus();
    }, { disabled: !months[to] });
    const some = nights.filter((night) => monthOf(night) === months[k]);
    const rows = some.map((night) => nightRow(page, night));
    fill(body, h('div.run-months', {}, turn('back', k - 1), h('h3', { tabIndex: -1 }, name(months[k])), turn('next', k + 1)), grid(page, some, rows), h('ul.events', {}, ...rows));
  };
  if (months.length > 0) show(Math.max(0, months.indexOf(monthOf(event))));
  else body.append(h('p', {}, words.text('venue.none')));
  addStyles(box);
  fill(box, packages.length > 0 && h('ul.events.packages', {}, ...packages), body);
}

/** Returns a link's address, marked if it is the page that is open. @param {Page} page @param {Parameters<Page['addressOf']>[0]} to */
function linkTo({ addressOf }, to) {
  const here = new URLSearchParams(location.search);
  return { href: addressOf(to), 'aria-current': here.get('event') === to.event && (here.get('package') ?? undefined) === to.package ? 'page' : undefined };
}

/** @param {Page} page @param {import('../usher.js').Money} [price] @param {boolean} [plusTax] */
function from({ words }, price, plusTax) {
  return price && words.text('filter.from', { low: words.price({ ...price, plusTax }) });
}

/** @param {Page} page @param {import('../usher.js').Package} offered */
function packageRow(page, { name, display_name, nights, offers }) {
  const { words } = page;
  const [lowest] = offers.filter((offer) => !offer.ticket_type && !offer.sold_out).sort((a, b) => a.first_price.amount - b.first_price.amount);
  return h('li', {}, h('a', linkTo(page, { event: nights[0].event_id, package: name }),
    h('strong', {}, h('bdi', {}, display_name || name)), h('b', {}, from(page, lowest?.first_price, lowest?.plus_tax)),
    h('span', {}, spanOf(words, nights)), h('span', {}, words.text('season.pass'))));
}

/** @param {Page} page @param {Night} night */
function nightRow(page, night) {
  const { words } = page;
  const { status, left } = night;
  const gone = { sold_out: 'sale.title.out', sale_over: 'sale.title.over', cancelled: 'season.night.cancelled' }[status];
  const note = status === 'upcoming' ? words.text('venue.opens', { time: words.moment(night.onsale_at) }) : !gone && left <= FEW && words.left(left);
  return h('li', { 'data-status': status }, h('a', linkTo(page, { event: night.event_id }),
    h('strong', {}, words.when(night)), h('b', {}, gone ? words.text(gone) : from(page, night.price, night.plus_tax)),
    h('span', {}, h('bdi', {}, night.name)), h('span', {}, note)));
}

/** Returns the weeks of a month. A day with several shows leads to their rows. @param {Page} page @param {Night[]} nights  of one month @param {HTMLElement[]} rows  of those nights */
function grid({ words }, nights, rows) {
  const locale = /** @type {any} */ (new Intl.Locale(words.lang));
  const { firstDay = 1 } = locale.getWeekInfo?.() ?? locale.weekInfo ?? {};
  const month = monthOf(nights[0]);
  const start = Date.parse(month) - ((new Date(month).getUTCDay() - firstDay + 7) % 7) * DAY;
  const weeks = Array.from({ length: 6 }, (_, w) => Array.from({ length: 7 }, (__, d) => new Date(start + (7 * w + d) * DAY)));
  const inMonth = (/** @type {Date} */ day) => day.toISOString().startsWith(month);
  const cell = (/** @type {Date} */ day) => {
    const isOn = (/** @type {Night} */ night) => day.toISOString().startsWith(night.event_date);
    const links = rows.filter((_, k) => isOn(nights[k])).map((row) => row.querySelector('a'));
    const number = inMonth(day) && words.number(day.getUTCDate());
    if (links.length === 0) return h('td', {}, number);
    const toRows = (/** @type {MouseEvent} */ click) => {
      click.preventDefault();
      links[0].scrollIntoView();
      links[0].focus(/** @type {FocusOptions} */ ({ focusVisible: true }));
    };
    return h('td', {}, h(nights.some((night) => isOn(night) && (night.status === 'on_sale' || night.status === 'upcoming')) ? 'a' : 'a.gone', {
      href: links[0].href, onclick: links.length > 1 ? toRows : undefined,
      'aria-label': dateFormat(words, { dateStyle: 'full' }).format(day), 'aria-current': links.some((link) => link.hasAttribute('aria-current')) ? 'date' : undefined,
    }, number));
  };
  return h('table', {},
    h('thead', {}, h('tr', {}, ...weeks[0].map((day) => h('th', { scope: 'col' }, dateFormat(words, { weekday: 'short' }).format(day))))),
    h('tbody', {}, ...weeks.filter((week) => week.some(inMonth)).map((week) => h('tr', {}, ...week.map(cell)))));
}
