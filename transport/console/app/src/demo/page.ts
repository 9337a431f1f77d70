// The buyers' page around the panel.
import type { Visit } from '../../../../web/static/elements/visit.js';

type SeatMap = HTMLElement & { event: string; show: (visit: Visit | null) => Promise<void>; refreshToken: () => Promise<void> };

export const map = document.querySelector<SeatMap>('usher-seat-map')!;

/** Reports whether the page shows an event. It is also true while the page has not yet chosen one. */
export const showsEvent = (id: string) => !map.event || map.event === id;

export function addressOf(eventId: string): string {
  const lang = new URLSearchParams(location.search).get('lang');
  return `/?${new URLSearchParams({ event: eventId, ...(lang && { lang }) })}`;
}

export const openEvent = (id: string) => location.assign(addressOf(id));

/** Tells the styles of the page and of the map whether the panel is open. */
export function markOpen(isOpen: boolean): void {
  for (const element of [document.body, map]) element.classList.toggle('engine-open', isOpen);
}

/** Calls back when the checkout is hidden although it has news: a payment has ended, or the visitor's turn has come. */
export function onHiddenNews(reveal: () => void): void {
  const checkout = document.querySelector<HTMLElement>('usher-checkout')!;
  const queue = document.querySelector<HTMLElement>('usher-queue')!;
  const isNews = ({ target, oldValue }: MutationRecord) => {
    if (target === queue) return queue.dataset.queue === 'admitted' && (oldValue === 'waiting' || oldValue === 'lobby');
    return checkout.dataset.phase !== oldValue && (oldValue === 'paying' || oldValue === 'late');
  };
  const observer = new MutationObserver((changes) => {
    if (changes.some(isNews) && getComputedStyle(document.querySelector('.side')!).display === 'none') reveal();
  });
  observer.observe(checkout, { attributeFilter: ['data-phase'], attributeOldValue: true });
  observer.observe(queue, { attributeFilter: ['data-queue'], attributeOldValue: true });
}
