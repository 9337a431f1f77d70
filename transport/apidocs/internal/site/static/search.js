import { BASE } from './base.js';

/** A heading: its text, its address, its page, and the call that it describes. @typedef {[string, string, string, string]} Entry */

/** How many headings are shown. */
const MOST = 12;

/** Searches all headings and calls of the documentation. @param {HTMLElement} nav */
export function enableSearch(nav) {
  const form = nav.querySelector('form');
  const input = form.querySelector('input');
  const found = /** @type {HTMLElement} */ (nav.querySelector('.found'));
  const pages = /** @type {HTMLElement} */ (nav.querySelector('.groups'));
  /** @type {Promise<Entry[]>} */
  let index;
  const load = () => (index ??= fetch(`${BASE}/docs/index.json`).then((answer) => answer.json()).catch(() => {
    index = undefined; // the next letter tries again
    return [];
  }));

  const show = async () => {
    const words = input.value.toLowerCase().split(/\s+/).filter(Boolean);
    const entries = words.length ? best(await load(), words) : [];
    found.replaceChildren(...entries.map(item));
    if (words.length && !entries.length) found.append('Nothing found');
    found.hidden = !words.length;
    pages.hidden = !found.hidden;
  };
  const clear = () => {
    input.value = '';
    show();
  };

  input.disabled = false;
  input.addEventListener('focus', load);
  input.addEventListener('input', show);
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    found.querySelector('a')?.click();
  });
  found.addEventListener('click', clear);
  nav.addEventListener('keydown', (event) => {
    if (event.key === 'Escape') {
      clear();
      input.focus();
    }
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (!step || found.hidden) return;
    event.preventDefault();
    const stops = /** @type {HTMLElement[]} */ ([input, ...found.querySelectorAll('a')]);
    const at = stops.indexOf(/** @type {HTMLElement} */ (document.activeElement));
    stops[(at + step + stops.length) % stops.length].focus();
  });
  document.addEventListener('keydown', (event) => {
    if (event.key !== '/' || event.ctrlKey || event.metaKey || /** @type {HTMLElement} */ (event.target).matches('input, textarea')) return;
    event.preventDefault();
    input.focus();
  });
}

/** Returns the entries that have all words, those first whose heading begins with the first one, and of these the calls. @param {Entry[]} index @param {string[]} words */
function best(index, words) {
  /** @param {Entry} entry */
  const rank = ([text, , , call]) => (text.toLowerCase().startsWith(words[0]) ? 0 : 2) + (call ? 0 : 1);
  return index
    .filter((entry) => words.every((word) => `${entry[0]} ${entry[2]} ${entry[3]}`.toLowerCase().includes(word)))
    .sort((a, b) => rank(a) - rank(b))
    .slice(0, MOST);
}

/** @param {Entry} entry */
function item([text, url, page, call]) {
  const link = document.createElement('a');
  const small = document.createElement('small');
  small.textContent = [page, call].filter(Boolean).join(' · ');
  link.href = BASE + url;
  link.append(text, small);
  const li = document.createElement('li');
  li.append(link);
  return li;
}
