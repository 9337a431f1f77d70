import { effect, signal } from '@preact/signals';
import { Activity, X } from 'lucide-preact';
import { markOpen, onHiddenNews } from './page';

const KEY = 'usher-demo-panel';

/** Whether the panel is open in a narrow window. The tab remembers it, because a rush loads another page. */
const isOpen = signal(sessionStorage.getItem(KEY) === 'open');

/** Keeps the page's layout in step with the button, and closes the panel when it hides news. */
export function followOpener(): void {
  effect(() => {
    sessionStorage.setItem(KEY, isOpen.value ? 'open' : 'closed');
    markOpen(isOpen.value);
  });
  onHiddenNews(() => (isOpen.value = false));
}

/** The button in the page's header that opens the panel, where there is no room for its column. */
export function Opener() {
  const Icon = isOpen.value ? X : Activity;
  return (
    <button type="button" aria-expanded={isOpen.value} aria-controls="engine" onClick={() => (isOpen.value = !isOpen.value)}>
      <Icon size={16} aria-hidden /> Engine
    </button>
  );
}
