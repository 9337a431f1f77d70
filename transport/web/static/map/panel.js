import { h } from '../elements/dom.js';
import { AreaList } from './arealist.js';
import { Focus } from './focus.js';
import { HeatLayer } from './heatlayer.js';
import { HeatSwitch } from './heatswitch.js';
import { legend } from './legend.js';
import { floorName, SeatList } from './list.js';
import { SeatMap } from './map.js';
import { PriceFilter } from './pricefilter.js';
import { PriceRange } from './pricerange.js';
import { SeatView } from './seatview.js';
import { Status } from './status.js';
import { Tooltip } from './tooltip.js';

/** The width from which the list has room beside the map, and the legend need not collapse, CSS pixels. map.css has the same. */
const WIDE = 640;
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
    visit.openSale().then((open) => open && !signal.aborted && this.#open());
  }

  #layOut() {
    const { words } = this;
    const zoom = (id, label, sign, onclick) => h('button', { type: 'button', id, 'aria-label': words.text(label), onclick }, sign);
    this.listButton = h('button.quiet', { type: 'button', 'data-key': 'list', 'aria-expanded': 'false', 'aria-controls': 'pane', onclick: () => this.#toggleList() }, words.text('list.button'));
    this.key = h('details.legend', { id: 'legend' });
    this.filterBox = h('details.filter', { id: 'filter', hidden: true });
    this.areaBox = h('div.areas', { id: 'areas', hidden: true });
    this.listBox = h('div.list', { id: 'list', role: 'group', 'aria-label': words.text('list.title') });
    this.pane = h('div.pane', { id: 'pane', hidden: true, onkeydown: (e) => e.key === 'Escape' && this.#leaveList(e) }, this.areaBox, this.listBox);
    this.mapBox = h('div.map', { id: 'map', tabIndex: 0, dir: 'ltr', role: 'application', 'aria-roledescription': words.text('map.title'), 'aria-label': words.text('map.label'), 'aria-describedby': 'map-help' });
    this.heatBox = h('div.heat-box');
    this.floors = h('select.floors', { id: 'floors', hidden: true, 'aria-label': words.text('map.floor'), onchange: () => this.map.showFloor(this.floors.selectedIndex) });
    this.viewButton = h('button.view-button.quiet', { type: 'button', 'data-key': 'view', hidden: true, onclick: () => this.view.open(this.viewed) });
    this.advice = h('p.advice', { hidden: true, 'aria-hidden': 'true' });
    this.banner = h('p.banner', { id: 'banner', hidden: true });
    this.stage = h('div.stage', {},
      this.mapBox,
      h('p.visually-hidden', { id: 'map-help' }, words.text('map.help')),
      h('div.over-map', {}, this.floors, this.viewButton),
      h('div.zoom', {},
        zoom('zoom-in', 'map.zoom_in', '+', () => this.map.zoom(ZOOM_STEP)),
        zoom('zoom-out', 'map.zoom_out', '−', () => this.map.zoom(1 / ZOOM_STEP)),
        zoom('zoom-all', 'map.show_all', h('span.corners'), () => this.map.showAll())),
      this.heatBox,
      this.advice,
      this.banner);
    this.statusBox = h('div.status', { id: 'status' });
    this.controls = [h('div.tools', {}, this.listButton, this.filterBox, this.key), this.pane, this.stage];
    this.curtain = h('div.curtain', { id: 'curtain' });
    return h('section.hall', { 'aria-label': words.text('map.title') }, ...this.controls, this.statusBox, this.curtain);
  }

  #open() {
    const { visit, words, signal } = this;
    const { chart, seats, checkout, live, event } = visit;
    this.focus = new Focus({ chart, send: (at) => visit.signal.aborted || live.focus(event.event_id, at) });
    this.heat = new HeatLayer(chart);
    this.range = new PriceRange(chart, seats, checkout.prices);
    const sale = (this.sale = { chart, seats, words, heat: this.heat, range: this.range });
    this.mapBox.classList.toggle('with-floors', chart.floors.length > 1);
    this.map = new SeatMap(this.mapBox, sale, {
      onSeat: (i) => {
        this.#offerView(i);
        checkout.choosing.toggle(i);
      },
      onArea: (k) => checkout.choosing.addPlaces(k, 1),
      onHover: (target) => this.#point(target),
      onFloor: (floor) => this.#floorChanged(floor),
      onScrolled: (by) => this.#advise(by),
      greedy: () => this.element.hasAttribute('greedy'),
    }, signal);
    Object.assign(this.mapBox, { seatMap: this.map }); // for tests and measurements
    this.areas = new AreaList(this.areaBox, chart, checkout, this.range);
    this.tooltip = new Tooltip(this.stage, sale, checkout, this.focus);
    this.view = new SeatView(this.frame, sale);
    this.filter = new PriceFilter(this.filterBox, sale, () => this.#reprice());
    this.floors.append(...chart.floors.map((floor) => h('option', {}, floorName(floor, words))));
    this.floors.hidden = chart.floors.length < 2;
    this.status = new Status(this.statusBox, seats, words, signal);
    legend(this.key, chart, event, words);

    visit.on('change', () => this.#showChoice(), signal);
    visit.on('seats', (indexes, first) => this.#seatsChanged(indexes, first), signal);
    visit.on('areas', () => this.#areasChanged(), signal);
    visit.on('event', () => this.#eventChanged(), signal);
    visit.on('show', (seats) => this.#showSeats([seats].flat()), signal);
    this.element.looks.addEventListener('change', () => this.map.readLook(), { signal });
    this.#followWidth();
    this.#foldWhenLeft();
    this.#connectHeat();
    this.readSwitches();
    this.#showChoice();
    this.#showLink();
  }

  #followWidth() {
    const fit = () => {
      const { chart } = this.visit;
      if (this.frame.clientWidth === 0) return; // hidden, as in a dialog that is not open yet
      const wide = this.frame.clientWidth >= WIDE;
      if (this.wide === undefined) this.#showList(chart.areas.length > 0 && (wide || chart.n === 0)); // places are counted in the list
      if (wide !== this.wide) this.key.open = wide;
      this.wide = wide;
    };
    const observer = new ResizeObserver(fit);
    observer.observe(this.frame);
    this.signal.addEventListener('abort', () => observer.disconnect());
    fit();
  }

  /** The filter and the legend cover the map, so they collapse on Escape and when the buyer turns to something else. */
  #foldWhenLeft() {
    const unfolded = () => [this.filterBox, !this.wide && this.key].filter((box) => box && box.open);
    const leave = (event) => unfolded().forEach((box) => (box.open = event.composedPath().includes(box)));
    for (const type of ['pointerdown', 'focusin']) this.frame.addEventListener(type, leave, { signal: this.signal });
    this.frame.addEventListener('keydown', (event) => {
      for (const box of event.key === 'Escape' ? unfolded() : []) {
        event.preventDefault(); // a dialog of the page's stays open
        box.open = false;
        box.querySelector('summary').focus();
      }
    }, { signal: this.signal });
  }

  /** The heat is subscribed to only while it is shown. */
  #connectHeat() {
    const { visit, words, map, focus, signal } = this;
    let watch = null;
    const onHeat = (news) => {
      map.showHeatOf(this.heat.update(news));
      toggle.show(news.viewers);
      focus.told(news.focus);
      this.tooltip.refresh();
      if (focus.sent.seat >= 0) this.list?.describe(focus.sent.seat, words.look(news.focus));
    };
    const follow = () => {
      const offered = this.#shows('heat') && visit.live.state !== 'idle'; // the crowd in a waiting room has no connection to get the heat from
      const on = offered && toggle.on;
      this.heatBox.hidden = !offered;
      focus.away(document.visibilityState === 'hidden' || !this.#shows('heat')); // a buyer who has turned to another tab does not count as a viewer
      if (on === Boolean(watch)) return;
      map.showHeat(on);
      watch?.close();
      watch = on ? visit.live.watchEvent(visit.event.event_id, { heat: true, onHeat }) : null;
      if (!on) focus.told(null);
    };
    const toggle = new HeatSwitch(this.heatBox, { words, store: visit.store, onSwitch: follow });
    this.followHeat = follow;
    document.addEventListener('visibilitychange', follow, { signal });
    signal.addEventListener('abort', () => {
      watch?.close();
      focus.away(true);
    });
    toggle.restore();
    signal.addEventListener('abort', visit.live.onState(follow));
  }

  /** Reports whether the page has left a feature on. @param {'heat'|'counters'} name  of its attribute */
  #shows(name) {
    return this.element.getAttribute(name)?.trim().toLowerCase() !== 'off';
  }

  /** Follows the attributes `heat` and `counters`. */
  readSwitches() {
    if (!this.map) return;
    this.followHeat();
    this.statusBox.classList.toggle('no-counts', !this.#shows('counters'));
  }

  // ---- what the buyer does

  #toggleList() {
    this.#showList(this.pane.hidden);
    // Not by a finger, because the keyboard would cover the list.
    if (!this.pane.hidden && this.areaBox.hidden && this.listButton.matches(':focus-visible')) this.listBox.querySelector('input').focus();
  }

  /** Without this, the way to the checkout would lead through all further rows and sections. @param {KeyboardEvent} event */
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
      price: (i) => checkout.priceOf(i),
    });
    list.mark(checkout.marks());
    return list;
  }

  #showSection(s) {
    if (!this.wide) {
      this.#showList(false);
      this.mapBox.focus();
    }
    this.map.showSection(s);
  }

  /** @param {number[]} seats */
  #showSeats(seats) {
    if (seats.length === 0) return;
    if (!this.wide) this.#showList(false);
    this.map.showSeats(seats);
    this.#offerView(seats[0]);
    this.stage.scrollIntoView({ block: 'nearest' });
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

  /** @param {'wheel'|'finger'} by */
  #advise(by) {
    this.advice.textContent = this.words.text(by === 'finger' ? 'map.two_fingers' : /Mac|iP/.test(navigator.platform) ? 'map.wheel_mac' : 'map.wheel');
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
    if (added.length > 0 && !added.some((i) => this.map.floor.has(i))) this.map.showSeat(added[0]);
    this.map.mark(marks);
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
    this.tooltip.refresh();
    this.status.show();
    if (first) this.#showLink();
  }

  #areasChanged() {
    this.areas.render();
    this.map.showPlaces();
  }

  #eventChanged() {
    legend(this.key, this.visit.chart, this.visit.event, this.words);
    this.range.readPrices();
    this.filter.render();
    this.#reprice();
  }

  /** Shows a banner over the map when it is out of date. In a page without a checkout it also says why a click has done nothing. */
  #showBanner() {
    const { visit, words } = this;
    const outdated = visit.lost ? words.text('status.lost') : visit.delayed && words.text('status.delayed');
    this.banner.textContent = outdated || (!visit.has('checkout') && visit.checkout?.notice?.text) || '';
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
