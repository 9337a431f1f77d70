import { readFileSync } from 'node:fs';
import { Backend } from '@usherhq/usher/backend';
import { VENUE } from './usher.js';

const STADIUM = new URL('../../../charts/sample/metalist.csv', import.meta.url);

/** @type {Record<string, string>} */
const CATEGORIES = { premium: 'Premium', side: 'Category 1', end: 'Category 2' };

/** @param {number} euros */
const eur = (euros) => ({ amount: euros * 100, currency: 'EUR' });

const stadium = { venue_id: VENUE, chart_id: VENUE, timezone: 'Europe/Kyiv', keep_after_decline: true, limits: { per_holder: 8 } };

/** @type {import('@usherhq/usher/backend').EventSpec[]} */
const EVENTS = [
  {
    ...stadium, name: 'The Spring Derby', event_date: '2030-05-01', show_time: '19:30',
    prices: { premium: eur(120), side: eur(65), end: eur(30) },
    ticket_types: { child: { premium: eur(60), side: eur(30), end: eur(15) } },
    ticket_type_info: { child: { display_name: 'Child' } },
    vouchers: { SUMMER: { percent: 10 } },
  },
  {
    ...stadium, name: 'The Night Owls, live', event_date: '2030-06-01', show_time: '20:00',
    prices: { premium: eur(150), side: eur(90), end: eur(55) },
    // A buyer with a token has to hold seats within first_use_seconds of the admission.
    waiting_room: { max_active: 100, new_per_minute: 60, first_use_seconds: 300 },
  },
];

/** Stores the sample stadium and its events, unless an earlier start has. @param {string} base @param {{secret: string}} key */
export async function putOnSale(base, key) {
  const usher = new Backend({ base, key: key.secret });
  const { items } = await usher.events({ venue_id: VENUE, consistency: 'linearizable' });
  const missing = EVENTS.filter((event) => !items.some((e) => e.event_id === `${VENUE}:${event.event_date}:${event.show_time}`));
  if (missing.length > 0) await putStadium(usher);
  for (const event of missing) await usher.createEvent(event);
}

/** Imports the spreadsheet, and adds the names that buyers see to the chart that Usher has made of it. @param {Backend} usher */
async function putStadium(usher) {
  await usher.putChart(VENUE, readFileSync(STADIUM));
  const chart = /** @type {import('@usherhq/usher/backend').Chart} */ (await usher.chart(VENUE));
  for (const category of chart.categories ?? []) category.display_name = CATEGORIES[category.name];
  for (const section of chart.sections ?? []) section.display_name = section.name[0].toUpperCase() + section.name.slice(1).replace(/[-_]/g, ' ');
  await usher.putChart(VENUE, chart);
}
