// What all pages have around their content.
import { createHash } from 'node:crypto';
import { Html, html, send } from './http.js';
import { THEMES, WORDS } from './words.js';

/** @typedef {import('./shop.js').Call} Call */

/** The elements take their language from `lang` of the page, and light or dark from its `color-scheme`. @param {Call} call @param {{title: string, main: Html, head?: Html, status?: number}} page */
export function sendPage(call, { title, main, head, status = 200 }) {
  const { visitor: { lang, words, theme }, config } = call;
  // Without a bundler, this tells the browser where the import of page/shop.js is.
  const importMap = JSON.stringify({ imports: { '@usherhq/usher/elements': `${config.server}/elements.js` } });
  const page = html`<!doctype html>
<html lang="${lang}" dir="${words.dir}" data-theme="${theme}">
<head>
  <meta charset="utf-8">
  <meta name="viewport" content="width=device-width, initial-scale=1">
  <title>${title} · ${words.shop}</title>
  <link rel="icon" href="/icon.svg">
  <link rel="stylesheet" href="/shop.css">
  <script type="importmap">${new Html(importMap)}</script>
  ${head}
</head>
<body>
  ${header(call)}
  <main>${main}</main>
  <footer>${words.footer}</footer>
</body>
</html>`;
  send(call, status, 'text/html', String(page), { 'Content-Security-Policy': policy(config, importMap) });
}

/** @param {Call} call */
function header({ url, request, visitor: { name, lang, words, theme } }) {
  const here = (/** @type {Record<string, string>} */ change) => `${request.method === 'GET' ? '' : '/'}?${new URLSearchParams({ ...Object.fromEntries(url.searchParams), ...change })}`;
  const link = (/** @type {string} */ path, /** @type {string} */ text) => html`<a href="${path}" aria-current="${url.pathname === path ? 'page' : 'false'}">${text}</a>`;
  return html`
    <header>
      <a class="brand" href="/"><img src="/icon.svg" alt="" width="28" height="28"> ${words.shop}</a>
      <nav>
        ${link('/tickets', name ? words.tickets : words.logIn)}
        <details name="menu">
          <summary>${words.language}</summary>
          <div>${Object.entries(WORDS).map(([code, w]) => html`<a href="${here({ lang: code })}" lang="${code}" aria-current="${String(code === lang)}">${w.language}</a>`)}</div>
        </details>
        <details name="menu">
          <summary>${words.colours}</summary>
          <div>${THEMES.map((t) => html`<a href="${here({ theme: t })}" aria-current="${String(t === theme)}">${words[t]}</a>`)}</div>
        </details>
        ${name && html`
          <details name="menu">
            <summary><bdi>${name}</bdi></summary>
            <div><form method="post" action="/logout"><button>${words.logOut}</button></form></div>
          </details>`}
      </nav>
    </header>`;
}

/** The elements need Usher's address, also as a websocket, and no inline styles. @param {import('./shop.js').Config} config @param {string} importMap */
function policy({ server, stripeKey }, importMap) {
  const stripe = (/** @type {string} */ sources) => (stripeKey ? sources : '');
  return [
    "default-src 'self'",
    `script-src 'self' 'sha256-${createHash('sha256').update(importMap).digest('base64')}' ${server} ${stripe('https://js.stripe.com https://*.js.stripe.com')}`,
    `connect-src 'self' ${server} ${server.replace(/^http/, 'ws')} ${stripe('https://api.stripe.com')}`,
    `frame-src 'self' ${stripe('https://js.stripe.com https://*.js.stripe.com https://hooks.stripe.com')}`,
    `img-src 'self' ${server}`, // add the server of your pictures if a chart has views from seats
    "frame-ancestors 'none'",
  ].join('; ');
}
