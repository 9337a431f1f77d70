import { AVAILABLE, BLOCKED } from '../client/packed.js';
import { button, iconButton } from '../elements/controls.js';
import { focusAgain, focusedKey, h } from '../elements/dom.js';
import { isStandalone } from '../event/sale.js';
import { ACCESSIBLE } from '../event/chart.js';
import { AreaList } from './arealist.js';
import { Focus } from './focus.js';
import { HeatLayer } from './heatlayer.js';
import { connectHeat } from './heatlink.js';
import { CLICKABLE, TOUCHABLE } from './layout/layout.js';
import { legend } from './legend.js';
import { floorName, SeatList } from './list.js';
import { SeatMap } from './map.js';
import { PriceFilter } from './pricefilter.js';
import { PriceRange } from './pricerange.js';
import { SeatView } from './seatview.js';
import { Status } from './status.js';
import { Tooltip } from './tooltip.js';

/** What a press on + or − changes the size by. */
const ZOOM_STEP = 1.7;
/** How long the map shows its gesture hint after the page has scrolled instead of the map, in milliseconds. */
const ADVICE_MS = 1500;

/** The inside of <usher-seat-map>: builds its parts, and connects them with each other and with the visit. */
export class MapPanel {
  /** It is made when it is first opened, so that the map is there sooner. @type {SeatList|undefined} */
  list;

  /** @param {import('../elements/element.js').UsherElement} element @param {HTMLElement} frame @param {import('../elements/visit.js').Visit} visit @param {AbortSignal} signal */
  constructor(element, frame, visit, signal) {
    this.element = element;
    this.frame = frame;
    this.visit = visit;
    this.words = visit.words;
    this.signal = signal;
    frame.append(this.#layOut());
    visit.on('link', () => this.#showLink(), signal);
    this.#showLink();
    visit.whenOpen.then(() => signal.aborted || element.toggleAttribute('data-empty', isStandalone(visit.event)));
    visit.openSale().then((open) => open && !signal.aborted && this.#open());
  }

  #layOut() {
    const { words } = this;
    const zoom = (id, label, sign, onclick) => iconButton(sign, id, words.text(label), onclick, { id });
    this.listButton = button('chip.quiet', 'list', words.text('list.button'), () => this.#toggleList(), { icon: 'list', 'aria-expanded': 'false', 'aria-controls': 'pane' });
    this.key = h('div.legend', { id: 'legend', role: 'region', tabIndex: 0, 'aria-label': words.text('legend.title') }); // it may scroll
    this.filterBox = h('details.filter', { id: 'filter', hidden: true });
    this.areaBox = h('div.areas', { id: 'areas', hidden: true });
    this.listBox = h('div.list', { id: 'list', role: 'group', 'aria-label': words.text('list.title') });
    this.pane = h('div.pane', { id: 'pane', hidden: true, onkeydown: (e) => e.key === 'Escape' && this.#leaveList(e) }, this.areaBox, this.listBox);
    this.mapBox = h('div.map', { id: 'map', tabIndex: 0, dir: 'ltr', role: 'application', 'aria-roledescription': words.text('map.title'), 'aria-label': words.text('map.label'), 'aria-describedby': 'map-help' });
    this.heatBox = h('div.heat-box');
    this.floors = h('select.floors', { id: 'floors', hidden: true, 'aria-label': words.text('map.floor'), onchange: () => this.map.showFloor(this.floors.selectedIndex) });
    this.viewButton = h('button.view-button.chip', { type: 'button', 'data-key': 'view', hidden: true, onclick: () => this.view.open(this.viewed) });
    this.advice = h('p.advice', { hidden: true, 'aria-hidden': 'true' });
    this.banner = h('p.banner', { id: 'banner', hidden: true });
    this.stage = h('div.stage', {},
      this.mapBox,
      h('p.visually-hidden', { id: 'map-help' }, words.text('map.help')),
      h('div.over-map', {},
        this.heatBox,
        this.viewButton,
        h('div.zoom', {},
          zoom('zoom-in', 'map.zoom_in', 'plus', () => this.map.zoom(ZOOM_STEP)),
          zoom('zoom-out', 'map.zoom_out', 'minus', () => this.map.zoom(1 / ZOOM_STEP)),
          zoom('zoom-all', 'map.show_all', 'fit', () => this.map.showAll()))),
      this.advice,
      this.banner);
    this.statusBox = h('div.status', { id: 'status' });
    this.controls = [h('div.tools', {}, this.listButton, this.filterBox, this.floors, this.key), this.pane, this.stage];
    this.curtain = h('div.curtain', { id: 'curtain' });
    return (this.hall = h('section.hall.none-blocked', { 'aria-label': words.text('map.title') }, ...this.controls, this.statusBox, this.curtain));
  }

  #open() {
    const { visit, words, signal } = this;
    const { chart, seats, checkout, live, event } = visit;
    this.focus = new Focus({ chart, send: (at) => visit.signal.aborted || live.focus(event.event_id, at) });
    this.heat = new HeatLayer(chart);
    this.range = new PriceRange(chart, seats, checkout.prices);
    const sale = (this.sale = { chart, seats, words, heat: this.heat, range: this.range, counts: this.#shows('counters'), cancelled: event.status === 'cancelled' });
    this.map = new SeatMap(this.mapBox, sale, {
      onSeat: (i) => {
        this.#offerView(i);
        this.map.showFocus(-1);
        checkout.choosing.toggle(i);
      },
      onArea: (k) => checkout.choosing.addPlaces(k, 1),
      onHover: (target) => this.#point(target),
      onFloor: (floor) => this.#floorChanged(floor),
      covered: () => Math.max(0, visit.covered + Math.min(0, this.mapBox.getBoundingClientRect().bottom - innerHeight)),
      onScrolled: (by) => this.#advise(by === 'finger' ? 'map.two_fingers' : /Mac|iP/.test(navigator.platform) ? 'map.wheel_mac' : 'map.wheel'),
      greedy: () => this.element.hasAttribute('greedy'),
    }, signal);
    Object.assign(this.mapBox, { seatMap: this.map }); // for tests and measurements
    visit.showsSections = () => chart.sections.length > 1 && this.map.view.pitch < (matchMedia('(pointer: coarse)').matches ? TOUCHABLE : CLICKABLE);
    this.areas = new AreaList(this.areaBox, sale, checkout);
    this.tooltip = new Tooltip(this.stage, sale, checkout, this.focus);
    this.view = new SeatView(this.frame, sale);
    this.filter = new PriceFilter(this.filterBox, sale, () => this.#reprice());
    this.floors.append(...chart.floors.map((floor) => h('option', {}, floorName(floor, words))));
    this.floors.hidden = chart.floors.length < 2;
    this.status = new Status(this.statusBox, sale, signal);
    legend(this.key, sale, () => this.#findWheelchair());

    visit.on('change', () => this.#showChoice(), signal);
    visit.on('seats', (indexes, first) => this.#seatsChanged(indexes, first), signal);
    visit.on('areas', () => this.#areasChanged(), signal);
    visit.on('event', () => this.#eventChanged(), signal);
    visit.on('show', (seats) => this.#showSeats([seats].flat()), signal);
    visit.on('covered', () => this.map.uncover(), signal);
    if (visit.room) for (const type of ['pointerdown', 'focusin', 'wheel']) this.frame.addEventListener(type, () => visit.wantMap(true), { signal, passive: true });
    this.element.looks.addEventListener('change', () => this.map.readLook(), { signal });
    this.#showList(chart.n === 0); // a chart with only standing areas starts with the list open
    this.#foldWhenLeft();
    this.followHeat = connectHeat(this.heatBox, { visit, map: this.map, focus: this.focus, signal, offered: () => this.#shows('heat') && !this.visit.season && !sale.cancelled, onLook: (look) => this.#showLook(look) });
    this.readSwitches();
    this.#showChoice();
    this.#showLink();
  }

  /** Whether the list is open in the map's place. map.css decides that. */
  get #listHidesMap() {
    return getComputedStyle(this.stage).visibility === 'hidden';
  }

  /** The filter covers the map, so it collapses on Escape and when the buyer turns to something else. */
  #foldWhenLeft() {
    const { filterBox: box, frame, signal } = this;
    for (const type of ['pointerdown', 'focusin']) frame.addEventListener(type, (event) => (box.open &&= event.composedPath().includes(box)), { signal });
    frame.addEventListener('keydown', (event) => {
      if (event.key !== 'Escape' || !box.open) return;
      event.preventDefault(); // a dialog of the page's stays open
      box.open = false;
      box.querySelector('summary').focus();
    }, { signal });
  }

  /** Reports whether the page has left a feature on. @param {'heat'|'counters'} name  of its attribute */
  #shows(name) {
    return this.element.getAttribute(name)?.trim().toLowerCase() !== 'off';
  }

  /** Follows the attributes `heat` and `counters`, and a cancellation. */
  readSwitches() {
    if (!this.map) return;
    const { sale, hall } = this;
    sale.cancelled = this.visit.event.status === 'cancelled';
    sale.counts = this.#shows('counters') && !sale.cancelled;
    hall.classList.toggle('no-counts', !sale.counts);
    hall.classList.toggle('cancelled', sale.cancelled);
    if (sale.cancelled) this.#showList(false);
    this.followHeat();
    this.#showBanner();
    this.#reprice();
  }

  // ---- what the buyer does

  #toggleList() {
    this.#showList(this.pane.hidden);
    // Focus the search field only for keyboard users: on a touch screen, the on-screen keyboard would cover the list.
    if (!this.pane.hidden && this.areaBox.hidden && this.listButton.matches(':focus-visible')) this.listBox.querySelector('input').focus();
  }

  /**
   * Closes the list on Escape. Otherwise keyboard users would have to tab through all remaining rows to reach the checkout.
   *
   * @param {KeyboardEvent} event
   */
  #leaveList(event) {
    event.preventDefault(); // a dialog of the page's stays open
    this.#showList(false);
    this.listButton.focus();
  }

  #showList(open) {
    if (open) this.list ??= this.#newList();
    this.pane.hidden = !open;
    this.listButton.ariaExpanded = String(open);
  }

  #newList() {
    const { checkout } = this.visit;
    const list = new SeatList(this.listBox, this.sale, {
      toggle: (i) => checkout.choosing.toggle(i),
      focus: (i) => this.#focusSeat(i),
      show: (s) => this.#showSection(s),
      view: (i) => this.view.open(i),
      price: (i) => checkout.contents.priceOf(i, true),
    });
    list.mark(checkout.marks());
    return list;
  }

  #showSection(s) {
    if (this.#listHidesMap) {
      this.#showList(false);
      this.mapBox.focus();
    }
    this.map.showSection(s);
  }

  /** @param {number[]} seats */
  #showSeats(seats) {
    if (seats.length === 0) return;
    if (this.#listHidesMap) this.#showList(false);
    this.stage.scrollIntoView({ block: 'nearest', behavior: 'instant' }); // first, because it changes how much the sheet covers
    this.map.showSeats(seats);
    this.#offerView(seats[0]);
  }

  /** Shows a free wheelchair place: at each press one in the next section that has some, and the others there beside it. */
  #findWheelchair() {
    const { chart, seats, words } = this.sale;
    const free = [...chart.flags.keys()].filter((i) => chart.flags[i] & ACCESSIBLE && seats.state[i] === AVAILABLE);
    const first = free.find((i) => chart.section[i] > (this.wheelchairSection ?? -1)) ?? free[0];
    if (first === undefined) return this.#advise('map.no_accessible', true);
    this.wheelchairSection = chart.section[first];
    this.#showSeats(free.filter((i) => chart.row[i] === chart.row[first]).slice(0, 4));
    this.map.showFocus(first);
    return this.visit.announce(words.place(chart, first));
  }

  #point(target) {
    this.tooltip.show(target);
    this.focus.hover(target);
  }

  #focusSeat(i) {
    this.focus.hover(i < 0 ? null : { seat: i, section: this.visit.chart.section[i] });
    this.map.showFocus(i);
    if (i < 0) return;
    this.map.showSeat(i);
    this.#offerView(i);
  }

  #floorChanged(floor) {
    this.floors.selectedIndex = floor;
    this.#offerView(-1);
  }

  /** Shows the button for the view from the seat that the buyer has turned to, if there is one. @param {number} i  −1: no seat */
  #offerView(i) {
    const { chart } = this.visit;
    this.viewed = i;
    this.viewButton.hidden = i < 0 || !chart.viewOf(i);
    if (i >= 0) this.viewButton.textContent = this.words.text('view.button', { number: chart.numbers[i] });
  }

  /** Shows a text over the map for a moment. @param {string} key */
  #advise(key, spoken = false) {
    this.advice.textContent = this.words.text(key);
    if (spoken) this.visit.announce(this.advice.textContent);
    this.advice.hidden = false;
    clearTimeout(this.adviceTimer);
    this.adviceTimer = setTimeout(() => (this.advice.hidden = true), ADVICE_MS);
  }

  #reprice() {
    this.map.repaint();
    this.list?.reprice();
    this.areas.render();
  }

  // ---- what the visit tells

  #showChoice() {
    const { checkout, event, visitor, chart } = this.visit;
    const marks = checkout.marks();
    // The server may have chosen the best seats on another floor.
    const added = [...marks.keys()].filter((i) => !this.map.marks.marked.has(i));
    if (added.length > 0 && !added.some((i) => this.map.floor.has(i))) this.map.showSeats(added);
    this.map.mark(marks, checkout.contents.places);
    this.list?.mark(marks);
    this.areas.render();
    this.areaBox.hidden = !checkout.isOpen() || event.status === 'cancelled' || !visitor.mayBuy || chart.areas.length === 0;
    this.tooltip.refresh();
    this.focus.chose(checkout.choice.selection);
    this.#showBanner();
  }

  /** @param {number[]} indexes @param {boolean} first  whether these are the first states that the page has */
  #seatsChanged(indexes, first) {
    if (first) {
      this.map.repaint();
    } else {
      this.map.showStates(indexes);
      this.map.flash(indexes.filter((i) => !this.visit.checkout.isOwn(i)));
    }
    this.list?.update(indexes);
    if (this.range.followSeats()) this.#showLegend();
    this.tooltip.refresh();
    this.status.show();
    this.hall.classList.toggle('none-blocked', this.sale.seats.total[BLOCKED] === 0);
    if (first) this.#showLink();
  }

  /** Says how many others look at the buyer's seat. @param {{viewers: number, chance: number}|null} look */
  #showLook(look) {
    const { seat } = this.focus.sent;
    this.tooltip.refresh();
    if (seat >= 0) this.list?.describe(seat, this.words.look(look));
  }

  #areasChanged() {
    this.areas.render();
    this.map.showPlaces();
    if (this.range.followSeats()) this.#showLegend();
    this.tooltip.refresh();
    this.status.show();
  }

  #showLegend() {
    const focused = focusedKey(this.key);
    legend(this.key, this.sale, () => this.#findWheelchair());
    focusAgain(this.key, focused);
  }

  #eventChanged() {
    this.range.readPrices();
    this.#showLegend();
    this.filter.render();
    this.readSwitches();
    this.map.readLook();
  }

  /** Shows a banner over the map when it is out of date. In a page without a checkout it also says why a click has done nothing. */
  #showBanner() {
    const { visit, words } = this;
    const outdated = visit.lost ? words.text('status.lost') : visit.delayed && words.text('status.delayed');
    this.banner.textContent = (this.sale?.cancelled && words.text('sale.title.cancelled')) || outdated || (!visit.has('checkout') && visit.checkout?.notice?.text) || '';
    this.banner.hidden = !this.banner.textContent;
  }

  /** Shows the state of the connection, and an overlay until the seats have loaded. */
  #showLink() {
    const { link, trouble, seats } = this.visit;
    const ready = Boolean(this.map && seats.known);
    Object.assign(this.element.dataset, { state: ready ? 'ready' : trouble?.final ? 'failed' : 'loading', live: link });
    this.status?.set(link);
    this.#showBanner();
    this.curtain.hidden = ready;
    for (const part of this.controls) part.inert = !ready;
    if (!ready) this.curtain.replaceChildren(h('strong', {}, trouble?.title ?? this.words.text('load.loading')), h('span', {}, trouble?.text));
  }
}
