import { PackedMap, Usher, UsherError, newKey } from './usher.js';
import { browserStorage } from './client/kept.js';
import { AreaList } from './map/arealist.js';
import { Basket } from './checkout/basket.js';
import { readChart } from './event/chart.js';
import { Checkout } from './checkout/checkout.js';
import { ServerClock } from './event/clock.js';
import { announcer, h } from './elements/dom.js';
import { feed } from './event/feed.js';
import { Focus } from './map/focus.js';
import { HeatLayer } from './map/heatlayer.js';
import { HeatSwitch } from './map/heatswitch.js';
import { legend } from './map/legend.js';
import { SeatList } from './map/list.js';
import { SeatMap } from './map/map.js';
import { isOver } from './event/sale.js';
import { Seats } from './event/seats.js';
import { Settings, fateWords } from './event/settings.js';
import { Status } from './map/status.js';
import { Visitor, takeToken } from './event/visitor.js';
import { Tooltip } from './map/tooltip.js';
import { WaitingRoom } from './queue/waiting.js';
import { Words } from './texts/words.js';

/** How long the page waits before it looks again, if there is no event yet or the server does not answer, milliseconds. */
const LOOK_AGAIN = 3000;

/** Within how many milliseconds all pages load anew when an event gets another chart, so that they do not ask all at once. */
const LOAD_ANEW = 3000;

const DAY = 86_400_000;

/** @param {string} id @returns {any} the element, whatever its kind */
const $ = (id) => document.getElementById(id);
const announce = announcer($('polite'), $('urgent'));
const [store, session] = [browserStorage('localStorage'), browserStorage('sessionStorage')];
const words = new Words();
const visitor = new Visitor();
const token = takeToken(session);
const usher = new Usher(token ? { token, onTokenEnd: () => visitor.end() } : {});
// A link of the shop to the page that is open already changes only what is behind the #.
addEventListener('hashchange', () => takeToken(session) !== token && location.reload());

/** Returns the holder whom the shop has named; else a random name, stored in the browser, so that everyone who uses this browser is one buyer. */
function holderId() {
  if (visitor.holderId) return visitor.holderId;
  const kept = store.getItem('usher.holder');
  if (kept) return kept;
  const made = `web-${newKey()}`;
  try {
    store.setItem('usher.holder', made);
  } catch {
    // Storage is full: the name lasts as long as the page.
  }
  return made;
}

/** @returns {string|undefined} a parameter of the page's address */
function parameter(name) {
  return new URLSearchParams(location.search).get(name) || undefined;
}

const isPast = (event) => isOver(event, Date.now()) || Date.parse(event.starts_at) + DAY < Date.now();

/** Returns the first events. If all of them are past and more exist, returns the next ones to come. */
async function someEvents() {
  const { items, next } = await usher.events({ limit: 100 }); // web.go makes the page preload this URL
  if (!next || !items.every(isPast)) return items;
  const from = new Date(Date.now() - 2 * DAY).toISOString().slice(0, 10); // two days: in some time zones that day may not be over
  const { items: later } = await usher.events({ limit: 100, from });
  return later.length > 0 ? later : items;
}

/** Returns the event of `?event=`, else the first one to come whose sale has not ended. @returns {Promise<{event: import('./usher.js').EventInfo, others: object[]}>} */
async function chooseEvent() {
  const wanted = parameter('event');
  const items = await someEvents();
  if (wanted) return { event: await usher.event(wanted), others: items };
  while (items.length === 0) {
    say('No event is on sale yet.', 'This page looks again by itself.');
    await new Promise((resolve) => setTimeout(resolve, LOOK_AGAIN));
    items.push(...await someEvents());
  }
  const first = items.find((e) => !isPast(e)) ?? items[0];
  return { event: await usher.event(first.event_id), others: items };
}

function say(title, text = '') {
  $('curtain').hidden = false;
  $('curtain').replaceChildren(h('strong', {}, title), h('span', {}, text));
}

function showHead(event, others) {
  $('event-name').textContent = event.name || event.event_id;
  const over = Date.parse(event.starts_at) + DAY < Date.now();
  $('event-when').textContent = [words.when(event), fateWords(words, event), over && 'this event is over'].filter(Boolean).join(' · ');
  document.title = `${event.name || event.event_id} · Usher`;
  if (others.length < 2) return;
  const list = others.some((e) => e.event_id === event.event_id) ? others : [event, ...others];
  const picker = h('select', { id: 'picker', onchange: () => (location.search = `?event=${encodeURIComponent(picker.value)}`) }, ...list.map((e) => h('option', { value: e.event_id, selected: e.event_id === event.event_id }, words.event(e))));
  $('pick').replaceChildren(h('label.visually-hidden', { for: 'picker' }, 'Another event'), picker);
}

/** Builds the page around one event and connects its parts. */
async function open(event, others) {
  showHead(event, others);
  say('Drawing the seat map…');
  const chart = readChart(await usher.chart(event.chart_id, { sha256: event.chart_sha256 }));
  const seats = new Seats(chart);
  const live = usher.live();
  const clock = new ServerClock();
  const status = new Status($('status'), seats, words);
  await visitor.learn(usher, event.event_id);
  const holder = holderId();
  const room = event.waiting_room && visitor.mayBuy
    ? new WaitingRoom({ words, begins: visitor.state === 'free', host: $('queue'), usher, live, event, others, holderId: holder, store, clock, returnUrl: parameter('return_url'), go: (url) => location.assign(url), announce, onChange: () => paint() })
    : null;
  const settings = new Settings({ usher, event, onChange: (before) => eventChanged(before) });
  const checkout = new Checkout({ words, usher, live, event, chart, seats, clock, holderId: holder, session, store, announce, admission: room, visitor, onChange: () => paint(), onDoubt: () => settings.ask() });
  const list = new SeatList($('list'), chart, seats, { toggle: (i) => checkout.choosing.toggle(i), focus: (i) => focusSeat(i), show: (s) => map.showSection(s), price: (i) => checkout.priceOf(i) }, words);
  const focus = new Focus({ chart, send: (at) => live.focus(event.event_id, at) });
  const tooltip = new Tooltip($('stage'), chart, seats, checkout, focus);
  const heat = new HeatLayer(chart);
  const map = new SeatMap($('map'), chart, seats, { onSeat: (i) => checkout.choosing.toggle(i), onArea: (k) => checkout.choosing.addPlaces(k, 1), onHover: (target) => point(target) }, heat, words);
  const basket = new Basket($('basket'), checkout, (i) => map.showSeat(i));
  const areas = new AreaList($('areas'), chart, checkout);
  $('map').seatMap = map; // for browser tests and for measuring: $('map').seatMap.measure()

  function paint() {
    const marks = checkout.marks();
    map.mark(marks);
    list.mark(marks);
    basket.render();
    areas.render();
    const outside = !checkout.isOpen();
    $('basket').hidden = outside && event.status !== 'cancelled' && checkout.phase === 'choosing' && checkout.tickets.length === 0;
    $('areas').hidden = outside || event.status === 'cancelled' || !visitor.mayBuy || chart.areas.length === 0;
    tooltip.refresh();
    focus.chose(checkout.choice.selection);
  }
  function eventChanged(before) {
    showHead(event, others.map((e) => (e.event_id === event.event_id ? event : e)));
    legend($('legend'), chart, event, words);
    list.update([...list.buttons.keys()]);
    checkout.eventChanged(before);
  }
  function point(target) {
    tooltip.show(target);
    focus.hover(target);
  }
  function focusSeat(i) {
    focus.hover(i < 0 ? null : { seat: i, section: chart.section[i] });
    map.point(i);
    if (i >= 0) map.showSeat(i);
  }
  function changed(indexes, first) {
    checkout.choosing.seatsChanged(indexes);
    const others = indexes.filter((i) => !checkout.isOwn(i));
    map.patch(indexes);
    if (!first) map.flash(others);
    list.update(indexes);
    tooltip.refresh();
    status.show();
    basket.saleChanged();
    document.body.dataset.version = String(seats.version);
  }

  legend($('legend'), chart, event, words);
  const wide = matchMedia('(min-width: 821px)'); // as in style.css: always open where there is room, folded on phones
  const fold = () => ($('legend').open = wide.matches);
  wide.addEventListener('change', fold);
  fold();
  const looked = () => document.visibilityState === 'visible' && checkout.isOpen(); // not the crowd in a queue
  settings.follow(looked);
  document.addEventListener('visibilitychange', () => looked() && settings.ask());
  wireButtons(map);
  wireHeat({ live, event, map, heat, focus, tooltip, list });
  paint();
  feed({
    usher, live, event,
    onMap: (packed, version) => {
      const first = !seats.known;
      const moved = seats.replace(new PackedMap(chart.n, packed.slice(0, Math.ceil(chart.n / 4))), version);
      changed(first ? Array.from(seats.state.keys()) : moved, first);
      $('curtain').hidden = true;
    },
    onEpoch: () => setTimeout(() => location.reload(), Math.random() * LOAD_ANEW), // the basket is restored
    onDelta: (changes, version) => changed(seats.apply(changes, version), false),
    onAreas: (left) => {
      checkout.choosing.areasChanged(left);
      areas.render();
      map.areas();
      basket.saleChanged();
    },
    onDelayed: (delayed) => {
      if ($('delayed').hidden !== delayed) return;
      $('delayed').hidden = !delayed;
      announce(delayed ? 'Live data is delayed. Seats may be gone that are shown as free.' : 'Live data is current again.');
    },
    onState: (state) => {
      status.set(state);
      document.body.dataset.live = state;
    },
    onError: ({ code, message }) => !seats.known && say('This event cannot be shown.', words.explain(new UsherError({ code, detail: message }))),
  });
  await room?.start(); // before the hold: the request for it may need the admission
  await checkout.restore();
}

function wireButtons(map) {
  $('zoom-in').onclick = () => map.zoom(1.7);
  $('zoom-out').onclick = () => map.zoom(1 / 1.7);
  $('zoom-all').onclick = () => map.showAll();
}

/** Connects the heat switch. The heat is subscribed to only while it is shown. */
function wireHeat({ live, event, map, heat, focus, tooltip, list }) {
  let watch = null;
  const onHeat = (h) => {
    map.warm(heat.update(h));
    toggle.show(h.viewers);
    focus.told(h.focus);
    tooltip.refresh();
    if (focus.sent.seat >= 0) list.describe(focus.sent.seat, words.look(h.focus));
  };
  const toggle = new HeatSwitch($('heat-box'), {
    words,
    store,
    onSwitch: (on) => {
      map.showHeat(on);
      watch?.close();
      watch = on ? live.watchEvent(event.event_id, { heat: true, onHeat }) : null;
      if (!on) focus.told(null);
    },
  });
  // A shopper who has turned to another tab does not count as a viewer.
  document.addEventListener('visibilitychange', () => focus.away(document.visibilityState === 'hidden'));
  toggle.restore();
}

async function start() {
  for (;;) {
    try {
      const { event, others } = await chooseEvent();
      return await open(event, others);
    } catch (error) {
      if (error.name !== 'UsherError') {
        say('This page has a fault.', 'Please reload it. If that does not help, tell the box office.');
        throw error; // so that the console shows it
      }
      say(error.retryable ? 'The box office does not answer.' : 'This event cannot be shown.', words.explain(error));
      if (!error.retryable) return;
      await new Promise((resolve) => setTimeout(resolve, LOOK_AGAIN));
    }
  }
}

start();
