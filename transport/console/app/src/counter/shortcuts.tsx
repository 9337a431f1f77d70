// The counter is used by keyboard. Its shortcuts do not work while the focus is on another part of the page.
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import './counter.css';

/** Shows a shortcut beside its control. It is not part of the control's name: set `aria-keyshortcuts` for that. */
export function Key({ name }: { name: string }) {
  return <kbd class="counter-key" aria-hidden>{name}</kbd>;
}

/** Whether a letter typed here is text. In a field for a number it cannot be. */
function takesLetters(target: EventTarget | null): boolean {
  return target instanceof HTMLSelectElement || (target instanceof HTMLInputElement && target.type !== 'checkbox' && !['numeric', 'decimal'].includes(target.inputMode));
}

interface Props {
  /** By capital letter, or Escape. */
  keys: Record<string, () => unknown>;
  /** Selects the element that gets the focus at first. */
  start: string;
  children: ComponentChildren;
}

/** One step of a sale. In a field for text, a letter is a shortcut only with Alt. */
export function Step({ keys, start, children }: Props) {
  const host = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => (host.current!.querySelector<HTMLElement>(start) ?? host.current!).focus(), [start]);

  function pressed(e: KeyboardEvent) {
    if (e.key === 'Enter' && e.repeat) return e.preventDefault(); // a key that is held down must not run through the steps
    if (e.ctrlKey || e.metaKey || e.isComposing || e.defaultPrevented) return;
    // Alt changes the letter on a Mac, and a layout may have no Latin letters.
    const name = /^([a-z]|Escape)$/i.test(e.key) ? e.key.replace(/^.$/, (letter) => letter.toUpperCase()) : /^Key(.)$/.exec(e.code)?.[1];
    if (!name || !Object.hasOwn(keys, name) || (name !== 'Escape' && takesLetters(e.target) && !e.altKey)) return;
    e.preventDefault();
    if (!e.repeat) keys[name]();
  }
  useLayoutEffect(() => {
    // After a click beside the cards, or after printing, the focus is on an element around the counter.
    const listener = (e: KeyboardEvent) => e.target instanceof Node && (host.current!.contains(e.target) || e.target.contains(host.current)) && pressed(e);
    document.addEventListener('keydown', listener);
    return () => document.removeEventListener('keydown', listener);
  });
  return <div ref={host} class="counter" tabIndex={-1}>{children}</div>;
}

/** Moves the focus to a field of the counter. */
export function focusField(name: string): void {
  const field = document.querySelector<HTMLInputElement>(`.counter [name="${name}"]`);
  field?.focus();
  field?.select();
}
