// usher demo, and somebody who uses its engine panel.
import { Buyer, freePort, newFolder, Program, until, USHER } from '../../harness/index.js';

/** The smallest screen that must show the whole panel. */
export const LAPTOP = { viewport: { width: 1366, height: 768 } };

/** Starts the demo, and returns its origin once the shows are on sale. @param {import('../../harness/index.js').Scope} t */
export async function startDemo(t) {
  const base = `http://127.0.0.1:${await freePort()}`;
  const program = new Program(USHER, ['demo', '--data', newFolder(), '--listen', new URL(base).host, '--admin-listen', 'off']);
  t.after(program.kill);
  await program.prints(new RegExp(`${base}/`));
  await until('the demo’s shows', async () => (await fetch(`${base}/demo/state`)).ok && (await (await fetch(base)).text()).includes('Stadium'));
  return base;
}

export class DemoVisitor extends Buyer {
  panel = this.page.getByRole('complementary', { name: 'Engine' });

  /** Opens the first show. @param {string} base */
  async arrive(base) {
    await this.page.goto(base);
    await this.mapIsReady();
  }

  /** Uses a button of the panel. @param {string|RegExp} name */
  control(name) {
    return this.use(this.panel.getByRole('button', { name, exact: true }));
  }

  /** Uses a button that leads to another event. @param {string|RegExp} name */
  async changeEvent(name) {
    await Promise.all([this.page.waitForEvent('load'), this.control(name)]);
    await this.mapIsReady();
  }

  /** Waits until the panel says this, and returns the match. @param {RegExp} pattern @param {number} [timeout] */
  async reads(pattern, timeout) {
    await this.panel.filter({ hasText: pattern }).waitFor({ timeout });
    return until(`the panel to say ${pattern}`, async () => pattern.exec((await this.panel.textContent()).replace(/\s+/g, ' ')));
  }

  /** Waits until the panel counts more than this number of sold seats, and returns its count. @param {number} seats @param {number} [timeout] */
  seesMoreSoldThan(seats, timeout) {
    return this.page.waitForFunction((least) => {
      const sold = Number(document.querySelector('.engine-sold b')?.textContent.replaceAll(',', ''));
      return sold > least && sold;
    }, seats, { polling: 200, timeout }).then((found) => /** @type {Promise<number>} */ (found.jsonValue()));
  }

  /** Returns the id of the node that the panel shows in a state. @param {'leader'|'up'|'stopped'|'cut_off'} state */
  node(state) {
    return this.panel.locator(`[data-state=${state}] b`).first().textContent();
  }
}

/** What the browser reports of requests and websockets that a failing node has ended. */
export const NODE_FAULTS = [/^WebSocket connection to .* failed/, /^Failed to load resource: .*(status of 50[234]|ERR_(EMPTY_RESPONSE|CONNECTION_RESET))/];
