import { useLayoutEffect, useRef } from 'preact/hooks';
import { recoverTicket, usCharacter } from './keyboard';
import { isPassId, isTicketId } from './signature';

/** A longer pause between two keys ends a code, milliseconds. */
const PAUSE = 1000;
/** Fewer characters before Enter are slips of the hand. */
const SHORTEST = 6;

/** Reports the codes that a hand scanner types, wherever the focus is. In a text field, only a ticket counts as a code. */
export function useHandScanner(onCode: (text: string) => void): void {
  const latest = useRef(onCode);
  latest.current = onCode;

  useLayoutEffect(() => {
    // `typed` has the characters received, and `pressed` those of the same keys on a US layout. The other two are timestamps.
    let [typed, pressed, lastKey, lastCode] = ['', '', -PAUSE, -PAUSE];
    function keyDown(event: KeyboardEvent) {
      if (event.timeStamp - lastKey > PAUSE) typed = pressed = '';
      const field = event.target instanceof HTMLInputElement && ['text', 'search'].includes(event.target.type) ? event.target : undefined;
      if (event.key === 'Enter' || event.key === 'Tab') {
        const code = recoverTicket(typed, pressed) ?? (isTicketId(typed) || isPassId(typed) || (!field && typed.length >= SHORTEST) ? typed : '');
        if (code || (!typed && event.timeStamp - lastCode < 200)) event.preventDefault(); // some scanners end with two keys
        if (code && field) untype(field, typed);
        typed = pressed = '';
        if (!code) return;
        lastCode = event.timeStamp;
        latest.current(code);
      } else if ((event.key.length === 1 || event.key === 'Dead') && !event.metaKey && event.ctrlKey === event.altKey && (typed || event.key !== ' ')) {
        [typed, pressed, lastKey] = [typed + event.key, pressed + usCharacter(event), event.timeStamp];
        if (!field) event.preventDefault(); // Firefox would begin to search the page
      }
    }
    addEventListener('keydown', keyDown, true);
    return () => removeEventListener('keydown', keyDown, true);
  }, []);
}

/** Takes a code out of the field that it was typed into. */
function untype(field: HTMLInputElement, typed: string) {
  field.value = field.value.includes(typed) ? field.value.replace(typed, '') : '';
  field.dispatchEvent(new Event('input', { bubbles: true }));
}
