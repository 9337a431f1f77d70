/**
 * The type of the element that h() makes for a tag with classes: for `div.a.b` that of a div.
 *
 * @template {string} T
 * @typedef {T extends `${infer N}.${string}` ? ElementNamed<N> : ElementNamed<T>} ElementOf
 */
/**
 * @template {string} N
 * @typedef {N extends keyof HTMLElementTagNameMap ? HTMLElementTagNameMap[N] : HTMLElement} ElementNamed
 */

/** The classes that are also parts, which a page can style with ::part(). docs/reference/components-api.md lists them. */
const PARTS = new Set('frame hint notice countdown actions primary quiet tools legend pane stage zoom heat-box banner status floors filter view view-button tip head details foot toggle queue position basket chosen total voucher finder order payment confirmation ticket'.split(' '));

/**
 * Makes an element. Strings are added as text, never as HTML, because names of sections and events are untrusted input.
 *
 * @template {string} T
 * @param {T} tag  may carry classes: `div.a.b`
 * @param {Record<string, unknown>} [props]  `on…` functions become listeners, `aria-…`, `data-…` and `role` attributes, the rest properties
 * @param {...(Node|string|number|null|undefined|false)} children
 * @returns {ElementOf<T>}
 */
export function h(tag, props = {}, ...children) {
  const [name, ...classes] = tag.split('.');
  const element = document.createElement(name);
  if (classes.length) element.className = classes.join(' ');
  for (const part of name === 'h2' ? ['title'] : classes.filter((c) => PARTS.has(c))) element.part.add(part);
  for (const [key, value] of Object.entries(props)) {
    if (value === undefined || value === null) continue;
    if (key.startsWith('on')) element.addEventListener(key.slice(2), /** @type {EventListener} */ (value));
    else if (key.includes('-') || key === 'role' || key === 'for') element.setAttribute(key, String(value));
    else element[key] = value;
  }
  element.append(...children.filter((c) => typeof c === 'string' || c instanceof Node));
  return /** @type {any} */ (element);
}

/**
 * Replaces the children of `host`, but does not touch those that stay: a field that is taken out and put back closes the on-screen
 * keyboard. Children that stay must keep their order.
 *
 * @param {HTMLElement} host @param {...(Node|''|null|undefined|false)} children
 */
export function fill(host, ...children) {
  const wanted = /** @type {Node[]} */ (children.filter(Boolean));
  for (const child of [...host.childNodes]) if (!wanted.includes(child)) child.remove();
  wanted.forEach((child, k) => host.childNodes[k] === child || host.insertBefore(child, host.childNodes[k] ?? null));
}

/** Returns the element that has the keyboard's focus, in the same shadow root as `node`. @param {Node} node */
export function focusedBeside(node) {
  return /** @type {ShadowRoot} */ (node.getRootNode()).activeElement;
}

/** Returns the data-key of the element in `host` that has the keyboard's focus, if there is one. @param {HTMLElement} host @returns {string|undefined} */
export function focusedKey(host) {
  const at = focusedBeside(host);
  if (!(at instanceof HTMLElement)) return undefined;
  return host.contains(at) ? at.dataset.key ?? at.dataset.standsFor : undefined;
}

/** Restores the focus after `host` was rebuilt. Otherwise the next Tab would start at the top of the page. @param {HTMLElement} host @param {string|undefined} key @param {boolean} [stays]  whether the buyer's view must not move */
export function focusAgain(host, key, stays = true) {
  if (!key) return;
  const control = host.querySelector(`[data-key="${CSS.escape(key)}"]`);
  const same = control?.matches(':disabled') ? null : control;
  const next = same ?? host.closest('section')?.querySelector('h2');
  if (!(next instanceof HTMLElement)) return;
  // The heading stands in for a control that is gone, or disabled for now. It takes the key, so that the control gets the focus back.
  if (!same) Object.assign(next, { tabIndex: -1 }).dataset.standsFor = key;
  next.focus({ preventScroll: control !== null || stays });
}

/** Calls `fn` after `ms`, unless `signal` is aborted by then. @param {Function} fn @param {number} ms @param {AbortSignal} [signal] */
export function later(fn, ms, signal) {
  return setTimeout(() => signal?.aborted || fn(), ms);
}

/** Calls `fn` every `ms` until `signal` is aborted. @param {() => void} fn @param {number} ms @param {AbortSignal} signal */
export function every(fn, ms, signal) {
  const timer = setInterval(fn, ms);
  signal.addEventListener('abort', () => clearInterval(timer));
}

/** Returns a function that announces a text to screen readers, in one of two live regions: `urgent` interrupts, `polite` does not. @param {HTMLElement} polite @param {HTMLElement} urgent */
export function announcer(polite, urgent) {
  return (text, now = false) => {
    const region = now ? urgent : polite;
    // The same text is read out again only if the node was changed in between.
    region.textContent = '';
    requestAnimationFrame(() => (region.textContent = text));
  };
}

/** Returns a throttled function that runs `fn` at most once per `ms`. Calls in between cause one more run at the end. @param {() => void} fn @param {number} ms */
export function throttled(fn, ms) {
  let timer = null;
  let again = false;
  const run = () => {
    if (timer !== null) {
      again = true;
      return;
    }
    fn();
    timer = setTimeout(() => {
      timer = null;
      if (again) {
        again = false;
        run();
      }
    }, ms);
  };
  return run;
}

/**
 * Returns a function that reports whether a control in the host is being pressed: one that is replaced then gets no click. `:active` alone
 * is not enough, because a touch screen keeps it for a moment after the click, which would delay the response to every tap.
 *
 * @param {HTMLElement} host
 */
export function watchPress(host) {
  let clicked = false;
  for (const name of ['pointerdown', 'keydown', 'click']) host.addEventListener(name, () => (clicked = name === 'click'), { capture: true });
  return () => !clicked && host.querySelector(':is(button, input, summary, label):active') !== null;
}
