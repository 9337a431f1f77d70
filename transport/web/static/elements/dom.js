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

/**
 * Makes an element. Strings are added as text, never as HTML, because names of sections and events are foreign input.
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
  for (const [key, value] of Object.entries(props)) {
    if (value === undefined || value === null) continue;
    if (key.startsWith('on')) element.addEventListener(key.slice(2), /** @type {EventListener} */ (value));
    else if (key.includes('-') || key === 'role' || key === 'for') element.setAttribute(key, String(value));
    else element[key] = value;
  }
  element.append(...children.filter((c) => typeof c === 'string' || c instanceof Node));
  return /** @type {any} */ (element);
}

/** Returns the data-key of the element in `host` that has the keyboard's focus, if there is one. @param {HTMLElement} host @returns {string|undefined} */
export function focusedKey(host) {
  const at = document.activeElement;
  return at instanceof HTMLElement && host.contains(at) ? at.dataset.key : undefined;
}

/** Restores the focus after `host` was rebuilt. Otherwise the next Tab would start at the top of the page. @param {HTMLElement} host @param {string|undefined} key */
export function focusAgain(host, key) {
  if (!key) return;
  const same = host.querySelector(`[data-key="${CSS.escape(key)}"]`) ?? host.querySelector('button');
  if (same instanceof HTMLElement) same.focus();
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

/** Returns a function that runs `fn` at most once in `ms`. Calls in between cause one more run at the end. @param {() => void} fn @param {number} ms */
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
