// A camera and a hand scanner for a person at the door. The camera films a canvas, on which the server's own QR codes are drawn, so
// the real decoder reads them.

/** Runs in the page, before its scripts. */
function installCamera() {
  const camera = { picture: null, frames: 0, torch: false, refusal: '' };
  Object.assign(window, { fakeCamera: camera });
  if (!navigator.mediaDevices) return;
  navigator.mediaDevices.getUserMedia = async () => {
    if (camera.refusal) throw new DOMException('refused', camera.refusal);
    const canvas = Object.assign(document.createElement('canvas'), { width: 640, height: 480 });
    const [pen, stream] = [canvas.getContext('2d'), canvas.captureStream()];
    const [track] = stream.getVideoTracks();
    const draw = () => {
      if (track.readyState === 'ended') return;
      pen.fillStyle = '#556';
      pen.fillRect(0, 0, canvas.width, canvas.height);
      if (camera.picture) pen.drawImage(camera.picture, (canvas.width - camera.picture.width) >> 1, (canvas.height - camera.picture.height) >> 1);
      camera.frames++;
      setTimeout(draw, 150);
    };
    draw();
    track.getCapabilities = () => /** @type {any} */ ({ torch: true });
    track.applyConstraints = async (/** @type {any} */ { advanced }) => void (camera.torch = advanced[0].torch);
    return stream;
  };
}

export class Camera {
  /** Gives a person's phone a camera. Call it before the page opens. @param {import('./person.js').Person} person */
  static async of(person) {
    await person.page.context().addInitScript(installCamera);
    return new Camera(person);
  }

  /** @param {import('./person.js').Person} person */
  constructor(person) {
    this.person = person;
  }

  /** The pictures of tickets, which stay after a ticket has ended, as paper does. @type {Map<string, number[]>} */
  #printed = new Map();

  /** Prints a ticket for later. The server draws only valid ones. @param {string} ticket  its id, or its signed text */
  async print(ticket) {
    if (this.#printed.has(ticket)) return;
    const response = await this.person.server.request('GET', `/v1/tickets/${ticket}/code?format=png&size=400`);
    if (!response.ok) throw new Error(`no code for ${ticket}: ${await response.text()}`);
    this.#printed.set(ticket, [...new Uint8Array(await response.arrayBuffer())]);
  }

  /** Makes the camera see this picture of a ticket, and not one that the server draws. @param {string} ticket @param {Buffer} png */
  usePicture(ticket, png) {
    this.#printed.set(ticket, [...png]);
  }

  /** Holds a ticket in front of the camera, until the next one or `clear`. @param {string} ticket */
  async show(ticket) {
    await this.print(ticket);
    await this.person.page.evaluate(async (png) => {
      /** @type {any} */ (window).fakeCamera.picture = await createImageBitmap(new Blob([new Uint8Array(png)]));
    }, this.#printed.get(ticket));
  }

  clear() {
    return this.person.page.evaluate(() => void (/** @type {any} */ (window).fakeCamera.picture = null));
  }

  /** Waits until the camera has filmed some more frames, of which there are about six a second. @param {number} count */
  async films(count) {
    const { page } = this.person;
    const until = count + (await page.evaluate(() => /** @type {any} */ (window).fakeCamera.frames));
    await page.waitForFunction((n) => /** @type {any} */ (window).fakeCamera.frames >= n, until, { polling: 100 });
  }

  /** Shows a ticket, takes it away, and returns the text of the result. @param {string} ticket */
  async scan(ticket) {
    await this.show(ticket);
    const text = await takeResult(this.person);
    await this.clear();
    return text;
  }
}

/** Waits for the result of a scan, closes it, and returns its colour and text: "go: Welcome | Stalls, row A, seat 1". @param {import('./person.js').Person} person */
export async function takeResult({ page }) {
  const result = await page.waitForFunction(() => {
    const dialog = /** @type {HTMLElement} */ (document.querySelector('.door-result[open]'));
    if (!dialog) return undefined;
    const lines = [...dialog.querySelectorAll('h2, p, small')].map((line) => line.textContent.trim()).filter(Boolean);
    /** @type {HTMLElement} */ (dialog.querySelector('button:last-child')).click();
    return `${dialog.dataset.signal}: ${lines.join(' | ')}`;
  }, undefined, { polling: 25 });
  await page.locator('.door-result').waitFor({ state: 'detached' });
  return result.jsonValue();
}

/**
 * Types a code as a hand scanner with a US keyboard does. The keys go to whatever has the focus.
 *
 * @param {import('./person.js').Person} person @param {string} text @param {(character: string) => string} [layout]  what the phone makes of a key
 */
export async function typeCode({ page }, text, layout = (character) => character) {
  const codeOf = (c) => ({ '-': 'Minus', _: 'Minus', '.': 'Period' })[c] ?? (/\d/.test(c) ? `Digit${c}` : `Key${c.toUpperCase()}`);
  const keys = [...text].map((c) => ({ key: layout(c), code: codeOf(c), shiftKey: /[A-Z_]/.test(c) }));
  await page.evaluate((all) => {
    for (const key of all) document.activeElement.dispatchEvent(new KeyboardEvent('keydown', { ...key, bubbles: true, cancelable: true }));
  }, [...keys, { key: 'Enter', code: 'Enter' }]);
}

/** Scans a code by hand, and returns the text of the result. @type {(...typing: Parameters<typeof typeCode>) => Promise<string>} */
export const scanByHand = async (person, text, layout) => {
  await typeCode(person, text, layout);
  return takeResult(person);
};
