/** @typedef {ReturnType<typeof installProbe>} Probe */

/** Runs in each page, before its scripts. It returns what the scripts of a test get as their first argument. */
export function installProbe() {
  const roots = () => [document, ...[...document.querySelectorAll('*')].flatMap((element) => element.shadowRoot ?? [])];
  /** Searches the shadow roots too. @param {string} selector @returns {any[]} */
  const $$ = (selector) => roots().flatMap((root) => [...root.querySelectorAll(selector)]);

  const probe = {
    $$,
    /** @param {string} selector */
    $: (selector) => $$(selector)[0],
    /** What one script keeps for a later one. @type {Record<string, any>} */
    kept: {},
    /** @type {(WebSocket & {offered: string[]})[]} */
    sockets: [],
    /** The ids of the intervals that are running. */
    intervals: new Set(),

    /** The object of transport/web/static/map/map.js. */
    get map() {
      return probe.$('#map')?.seatMap;
    },

    /** Returns where the window shows a point of the chart. @param {number} x @param {number} y @returns {[number, number]} */
    onScreen(x, y) {
      const { view, host } = probe.map;
      const [at, box] = [view.toScreen(x, y), host.getBoundingClientRect()];
      return [box.x + at.x, box.y + at.y];
    },

    /** Returns the pixels of a tile of the map as 0xRRGGBB, line by line. @param {HTMLCanvasElement} tile */
    pixelsOf(tile) {
      const copy = new OffscreenCanvas(tile.width, tile.height).getContext('2d');
      copy.drawImage(tile, 0, 0);
      const { data } = copy.getImageData(0, 0, tile.width, tile.height);
      return new Int32Array(data.length / 4).map((_, k) => (data[4 * k] << 16) | (data[4 * k + 1] << 8) | data[4 * k + 2]);
    },

    /** Reports whether nothing covers or clips an element. */
    inSight(element) {
      const { top, bottom, x, width } = element.getBoundingClientRect();
      return [top + 2, bottom - 2].every((y) => element.contains(element.getRootNode().elementFromPoint(x + width / 2, y)));
    },
  };

  const { setInterval: start, clearInterval: stop } = window;
  Object.assign(window, {
    probe,
    WebSocket: class extends WebSocket {
      constructor(url, offered) {
        super(url, offered);
        probe.sockets.push(Object.assign(this, { offered }));
      }
    },
    setInterval(run, every) {
      const id = start(run, every);
      probe.intervals.add(id);
      return id;
    },
    clearInterval(id) {
      probe.intervals.delete(id);
      stop(id);
    },
  });
  for (const name of ['event', 'error']) { // Buyer records the others. Playwright would drop the fields of an Error
    addEventListener(`usher-${name}`, (event) => window['heard'].push({ name, detail: { ...event['detail'] } }));
  }
  addEventListener('securitypolicyviolation', (event) => console.error(`${event.blockedURI} violates ${event.violatedDirective}`));
  return probe;
}
