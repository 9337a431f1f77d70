// A small theatre with its own site, on another origin than Usher. The site serves the files of pages/ and signs buyers' tokens.
import { readFileSync } from 'node:fs';
import { after } from 'node:test';
import { Server, startSite } from '../../harness/index.js';
import { GUIDES_SERVER } from './guide.js';
import { Backend, buyerToken } from './project.js';
import { DERBY } from './sample.js';

export const eur = (euros) => ({ amount: Math.round(euros * 100), currency: 'EUR' });

const ROWS = [...'ABC'];
const NUMBERS = [1, 2, 3, 4, 5, 6];
export const SEATS = ROWS.flatMap((row) => NUMBERS.map((number) => `${row}-${number}`));

const CHART = {
  categories: [{ name: 'cat1', display_name: 'Front stalls' }],
  sections: [{
    name: 'stalls',
    display_name: 'Stalls',
    rows: ROWS.map((name, r) => ({ name, seats: NUMBERS.map((n) => ({ seat_id: `${name}-${n}`, number: String(n), category: 'cat1', x: n * 10, y: 40 + r * 12 })) })),
  }],
  drawings: [{ kind: 'rect', role: 'stage', x: 35, y: 12, width: 56, height: 16 }],
};

/** Starts the site and its Usher, for all tests of a file. */
export async function openTheatre() {
  const origin = await startSite({ after }, (request, response) => {
    const { pathname, searchParams } = new URL(request.url, origin);
    const cookies = new URLSearchParams(request.headers.cookie?.replaceAll('; ', '&'));
    const event = cookies.get('event');
    if (pathname === '/favicon.ico') return response.end();
    const holder_id = searchParams.get('user') ?? cookies.get('user');
    if (pathname === '/token') return holder_id ? response.end(buyerToken(key, { holder_id, events: [event] })) : response.writeHead(401).end('Please log in.');
    const script = pathname.startsWith('/built/');
    response.setHeader('Content-Type', `text/${script ? 'javascript' : 'html'}; charset=utf-8`);
    return response.end(readFileSync(script ? `.${pathname}` : `pages${pathname}.html`, 'utf8').replaceAll(GUIDES_SERVER, server.base).replaceAll(DERBY, event));
  });
  const server = await Server.start({ after }, { flags: ['--allowed-origin', origin] });
  const key = await server.createKey('shop', { venues: ['metalist'] });
  const usher = new Backend({ base: server.base, key: key.secret });
  await usher.putChart('metalist.playhouse', CHART);

  let nights = 0;
  return {
    usher,

    /** Puts another night on sale, at 40 EUR a seat, and returns its event_id. */
    async night(settings) {
      const event_date = `2031-01-${String(++nights).padStart(2, '0')}`;
      const spec = { venue_id: 'metalist', chart_id: 'metalist.playhouse', name: 'Twelfth Night', event_date, show_time: '19:30', prices: { cat1: eur(40) } };
      return (await usher.createEvent({ ...spec, ...settings })).event_id;
    },

    /** Opens a page of pages/, as a user who has logged in before. */
    async open({ page }, user, event, path = '/theatre') {
      await page.context().addCookies(Object.entries({ user, event }).map(([name, value]) => ({ name, value, url: origin })));
      await page.goto(origin + path);
    },

    /** Books seats without a browser. */
    async sell(event_id, holder_id, seat_ids, options) {
      const { hold_id } = await usher.reserve({ event_id, holder_id, seat_ids }, options);
      return /** @type {ReturnType<typeof usher.booking>} */ (usher.book({ hold_id, payment: { method: 'sandbox' } }));
    },
  };
}
