import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { Buyer, until } from '../../harness/index.js';
import { SeatMap } from './map.js';
import { installProbe } from './probe.js';

/** @typedef {import('./venue.js').Night} Night */
/** @typedef {(probe: import('./probe.js').Probe, argument: any) => any} Script  runs in the page, and so cannot use the test's variables */

/** @param {number} width @param {number} height */
export const phone = (width, height, deviceScaleFactor = 1) => ({ viewport: { width, height }, deviceScaleFactor, isMobile: true, hasTouch: true });

/** A buyer whose test also looks inside the page. */
export class ProbingBuyer extends Buyer {
  /** @type {SeatMap} */
  map = new SeatMap(this);

  async prepare() {
    await super.prepare();
    this.expected.push(/WebSocket is closed before the connection is established/); // elements restart when their settings change
    await this.page.addInitScript(installProbe);
    this.devtools = await this.page.context().newCDPSession(this.page);
  }

  /** Opens Usher's own page. @param {Night} night @param {string} [rest]  of the URL */
  async open(night, rest = '') {
    await this.page.goto(`${night.venue.server.base}/?event=${night.id}${rest}`);
    await this.mapIsReady();
  }

  /** Adds elements to the shop's page. @param {Night} night @param {string[]} kinds  such as "checkout" */
  put(night, ...kinds) {
    return this.run(({ $ }, { server, event, names }) => {
      for (const name of names) {
        const element = document.createElement(`usher-${name}`);
        element.setAttribute('server', `${server}/`);
        element.setAttribute('event', event);
        $('main').append(element);
      }
    }, { server: night.venue.server.base, event: night.id, names: kinds });
  }

  async mapIsReady() {
    await super.mapIsReady();
    await this.finds('#curtain[hidden]');
  }

  /** Also waits until no request is in flight. @param {string} phase */
  reaches(phase) {
    return this.finds(`usher-checkout[data-phase=${phase}] #basket[data-phase=${phase}][aria-busy=false]`);
  }

  /** @param {string} state */
  queueIs(state) {
    return this.finds(`#queue[data-state=${state}][aria-busy=false]`);
  }

  /** Waits until the checkout's sheet is at rest. @param {'open'|'closed'} state */
  sheetIs(state) {
    return this.gets(({ $ }) => $('.docked')?.getAnimations().length === 0 && $('usher-checkout').dataset.sheet, state);
  }

  /** @param {Script} script @param {unknown} [argument] @returns {Promise<any>} */
  run(script, argument) {
    return this.page.evaluate(`(${script})(probe, ${JSON.stringify(argument)})`);
  }

  /** Waits until a script's result is truthy, and returns it. @param {Script} script @param {unknown} [argument] */
  until(script, argument) {
    return until(`${script} with ${JSON.stringify(argument)}`, () => this.run(script, argument));
  }

  /** Waits until a script's result equals a value, or matches a RegExp. @param {Script} script @param {unknown} wanted @param {unknown} [argument] */
  async gets(script, wanted, argument) {
    let last;
    await until(`${wanted} from ${script} with ${JSON.stringify(argument)}`, async () => {
      last = await this.run(script, argument);
      return wanted instanceof RegExp ? wanted.test(last) : isDeepStrictEqual(last, wanted);
    }).catch((error) => assert.fail(`${error.message}; the last result was ${JSON.stringify(last)}`));
  }

  /** Waits for the text of the first match. @param {string} selector @param {string|RegExp} text */
  reads(selector, text) {
    return this.gets(({ $ }, wanted) => $(wanted)?.textContent ?? '', text, selector);
  }

  /** Waits for the texts of all matches. @param {string} selector @param {string[]} texts */
  readsAll(selector, texts) {
    return this.gets(({ $$ }, wanted) => $$(wanted).map((element) => element.textContent), texts, selector);
  }

  /** @param {string} selector @param {number} matches */
  counts(selector, matches) {
    return this.gets(({ $$ }, wanted) => $$(wanted).length, matches, selector);
  }

  /** Sets properties of an element. @param {string} selector @param {object} properties */
  set(selector, properties) {
    return this.page.locator(selector).evaluate((element, values) => void Object.assign(element, values), properties);
  }

  /** @param {string[]} keys */
  async keys(...keys) {
    for (const key of keys) await this.page.keyboard.press(key);
  }

  /** Gives an element the focus, and presses keys. @param {string} selector @param {string[]} keys */
  async keysAt(selector, ...keys) {
    await this.page.focus(selector);
    await this.keys(...keys);
  }

  /** Opens the list and the first row of a section, by keyboard. The row's first seat then has the focus. @param {number} section  from 0 */
  async openFirstRow(section) {
    await this.keysAt('[data-key=list]', 'Enter');
    await this.finds('#find:focus');
    await this.keys(...Array(section + 1).fill('Tab'), 'Enter');
    await this.until(({ $ }) => $('.section[open] .row') !== undefined);
    await this.keys('Tab', 'Tab', 'Enter'); // past the link that shows the section on the map
    await this.until(({ $ }) => $('.row[open] .seat') !== undefined);
    await this.keys('Tab');
    await this.finds('.seat:focus');
  }

  /** Holds these seats, and what was chosen before. @param {string[]} seats */
  async hold(...seats) {
    await this.map.choose(...seats);
    await this.press('hold');
    await this.reaches('held');
  }

  async holdBest() {
    await this.press('best');
    await this.hold();
  }

  /** Lets something happen while the page's claim is on its way. @param {() => Promise<unknown>} happen */
  async duringClaim(happen) {
    await this.page.exposeFunction('happen', happen);
    await this.run(({ sockets: [socket] }) => {
      const send = socket.send.bind(socket);
      socket.send = async (frame) => {
        if (String(frame).includes('"POST /v1/reservations"')) {
          socket.send = send;
          await window['happen']();
        }
        send(frame);
      };
    });
  }

  /** Returns what the server says about the buyer's place in the queue. @param {Night} night */
  async place(night) {
    const ticket = await this.run((_, id) => JSON.parse(localStorage[`usher.queue.event/${id}`]).ticket, night.id);
    return night.venue.call('GET', `/v1/queue/${ticket}`);
  }
}

/** Returns a buyer on Usher's own page. @param {import('../../harness/index.js').Scope} t @param {Night} night @param {import('../../harness/index.js').Device} [device] */
export async function visit(t, night, device) {
  const buyer = await ProbingBuyer.start(t, device);
  await buyer.open(night);
  return buyer;
}

/** Returns a buyer on a shop's page that has these elements. @param {import('../../harness/index.js').Scope} t @param {Night} night @param {string[]} [kinds] @param {import('../../harness/index.js').Device} [device] */
export async function visitShop(t, night, kinds = ['seat-map', 'checkout'], device) {
  const buyer = await ProbingBuyer.start(t, device);
  await buyer.page.goto(night.venue.shop);
  await buyer.put(night, ...kinds);
  if (kinds.includes('seat-map')) await buyer.mapIsReady();
  return buyer;
}
