// A hand scanner presses keys, usually those of a US keyboard, and the phone turns them into characters by its own layout. This
// undoes that, as the server does in internal/keyboard, whose tables build.js copies. The signature is verified afterwards.
import tables from '../../generated/keyboard.json';

const { header, alphabet, layouts, shiftLocked } = tables;

function withCapsLock(layout: string[]): string[] {
  const typed = [...layout];
  const pairs = [...Array.from({ length: 26 }, (_, i) => [i, 26 + i]), [alphabet.indexOf('-'), alphabet.indexOf('_')]];
  for (const [plain, shifted] of pairs) {
    if (/\p{L}\p{L}/u.test(typed[plain] + typed[shifted])) [typed[plain], typed[shifted]] = [typed[shifted], typed[plain]];
  }
  return typed;
}

function undo(layout: string[], text: string): string | undefined {
  const places = [...text].map((character) => layout.lastIndexOf(layout.includes(character) ? character : character.toLowerCase()));
  const scanned = places.map((place) => alphabet[place]).join('');
  return !places.includes(-1) && scanned.startsWith(header) ? scanned : undefined;
}

/** Returns the character that a key has on a US keyboard, whatever the layout and Caps Lock; '' if a ticket has none such. */
export function usCharacter({ code, shiftKey }: Pick<KeyboardEvent, 'code' | 'shiftKey'>): string {
  const [, letter, digit] = /^(?:Key([A-Z])|Digit(\d))$/.exec(code) ?? [];
  if (letter) return shiftKey ? letter : letter.toLowerCase();
  if (code === 'Minus') return shiftKey ? '_' : '-';
  return digit ?? (code === 'Period' ? '.' : '');
}

/**
 * Returns the signed ticket that was scanned, or undefined if it is none. `typed` has the characters that arrived, and `pressed` the
 * US characters of their keys, which help with layouts that lose characters.
 */
export function recoverTicket(typed: string, pressed = ''): string | undefined {
  const known = [alphabet, ...layouts].flatMap((layout) => [[...layout], withCapsLock([...layout])]);
  for (const layout of [...known, ...shiftLocked.map((locked) => [...locked])]) {
    const scanned = undo(layout, typed);
    if (scanned) return scanned;
  }
  return pressed.startsWith(header) ? pressed : undefined;
}
