import { $, showVenue } from './frame.js';

/** Leaves only the queue on the page, for a standalone event. */
export function keepOnlyQueue() {
  document.body.classList.add('scrolls', 'only-queue');
  document.querySelector('usher-queue').setAttribute('sheet', 'off');
  for (const element of document.querySelectorAll('usher-seat-map, usher-checkout')) element.remove();
}

/** Shows whose queue it is. The event's ID has a date, so it is no substitute for a name. @param {import('../elements/visit.js').Visit} visit */
export function showShop({ usher, venue, event, words }) {
  const [title = words.text('page.queue'), subtitle = ''] = new Set([venue?.name, event.name].filter(Boolean));
  showVenue(usher, venue, false);
  $('event-name').textContent = title;
  $('event-when').textContent = subtitle;
  document.title = title;
}
