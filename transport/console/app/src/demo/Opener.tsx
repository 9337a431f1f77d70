import { effect, signal } from '@preact/signals';
import { Activity, X } from 'lucide-preact';
import { markOpen } from './page';

const KEY = 'usher-demo-panel';

/** Whether the panel is open in a narrow window. The tab remembers it, because a rush loads another page. */
const isOpen = signal(sessionStorage.getItem(KEY) === 'open');

effect(() => {
  sessionStorage.setItem(KEY, isOpen.value ? 'open' : 'closed');
  markOpen(isOpen.value);
});

/** The button in the page's header that opens the panel, where there is no room for its column. */
export function Opener() {
  const Icon = isOpen.value ? X : Activity;
  return (
    <button type="button" aria-expanded={isOpen.value} aria-controls="engine" onClick={() => (isOpen.value = !isOpen.value)}>
      <Icon size={16} aria-hidden /> Engine
    </button>
  );
}
