import { BASE } from '../api/base';
import { mayDiscard } from '../ui/unsaved';

const screenOf = ({ pathname, search }: URL | Location | HTMLAnchorElement) => pathname + search;

/**
 * Asks before a link, Back or Forward leaves a screen with something unsaved. A form that navigates after its save is not stopped.
 * Call it before the router starts, so that it sees each event first.
 */
export function guardLeaving(): void {
  const here = () => ({ url: new URL(location.href), state: history.state as unknown });
  let shown = here();
  for (const type of ['pushState', 'replaceState']) addEventListener(type, () => (shown = here())); // the router's events

  addEventListener('click', (event) => {
    const link = event.target instanceof Element && event.target.closest<HTMLAnchorElement>(`a[href^="${BASE}/console"]:not([target])`); // others unload the page
    if (!link || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey || screenOf(link) === screenOf(location) || mayDiscard()) return;
    event.preventDefault();
    event.stopPropagation();
  }, true);

  addEventListener('popstate', (event) => {
    if (screenOf(location) === screenOf(shown.url) || mayDiscard()) {
      shown = here();
      return;
    }
    event.stopImmediatePropagation();
    history.pushState(shown.state, '', shown.url); // the browser has moved already
  });
}
