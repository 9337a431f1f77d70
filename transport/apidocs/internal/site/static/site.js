import { addCopyButton, colour } from './code.js';
import { enable } from './request.js';
import { enableSearch } from './search.js';

for (const block of document.querySelectorAll('pre > code')) {
  const code = /** @type {HTMLElement} */ (block);
  const language = code.className.replace('language-', '');
  colour(code, language);
  if (['sh', 'bash', 'go', 'js'].includes(language)) addCopyButton(code);
}
const nav = document.getElementById('pages');
enableSearch(nav);
nav.querySelector('[aria-current]')?.closest('li').scrollIntoView({ block: 'nearest' });
followHeadings();
enable([...document.querySelectorAll('form')].filter((form) => form.matches('.request')));

/** Marks the heading in the navigation whose section is being read. */
function followHeadings() {
  const links = new Map([...nav.querySelectorAll('.headings a')].map((link) => [link.getAttribute('href').slice(1), link]));
  const headings = [...document.querySelectorAll('article :is(h2, h3)')].filter((heading) => links.has(heading.id));
  const mark = () => {
    const now = headings.findLast((heading) => heading.getBoundingClientRect().top < innerHeight / 3);
    for (const [id, link] of links) link.classList.toggle('now', id === now?.id);
  };
  addEventListener('scroll', () => requestAnimationFrame(mark), { passive: true });
  mark();
}
