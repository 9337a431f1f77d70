// Names for what is added or copied. None repeats one that is taken.
import type { Row, Section } from './design';

/** Returns the name that people would write next: A, B … Z, AA, AB; 9, 10; Box 1, Box 2; Stalls, Stalls 2. */
export function successor(name: string): string {
  const [, before, digits, after] = /^(.*?)(\d{1,9})(\D*)$/s.exec(name) ?? [];
  if (digits) return before + String(Number(digits) + 1).padStart(digits.length, '0') + after;
  const [, words = '', letters] = /^(.* )?([A-Z]{1,2}|[a-z])$/s.exec(name) ?? [];
  if (letters) return words + (letters < 'a' ? nextLetters(letters) : nextLetters(letters.toUpperCase()).toLowerCase());
  return name ? `${name} 2` : '1';
}

function nextLetters(letters: string): string {
  if (letters === '') return 'A';
  const [head, last] = [letters.slice(0, -1), letters.charCodeAt(letters.length - 1)];
  return letters.endsWith('Z') ? `${nextLetters(head)}A` : head + String.fromCharCode(last + 1);
}

/** Names in use, such as those of a section's rows. */
export class Names {
  readonly #taken: Set<string>;

  constructor(taken: Iterable<string>) {
    this.#taken = new Set(taken);
  }

  has(name: string): boolean {
    return this.#taken.has(name);
  }

  /** Takes the wanted name or, if that is in use, the first free one after it. */
  take(wanted: string): string {
    let name = wanted;
    while (this.#taken.has(name)) name = successor(name);
    this.#taken.add(name);
    return name;
  }
}

export const namesOf = (parts: readonly { name: string }[]) => new Names(parts.map(({ name }) => name));

/** Returns the seat numbers of a row, in all its parts. */
export function numbersOf(section: Section, row: Row): Names {
  return new Names(section.rows.filter(({ name }) => name === row.name).flatMap(({ seats }) => seats.map(({ number }) => number)));
}

/** Takes the number for a seat beyond `last`, which follows `before`. It continues 1, 3 with 5 and 9, 8 with 7, if that is free. */
export function continueNumbers(numbers: Names, before: string | undefined, last: string): string {
  const step = Number(last) - Number(before);
  if (!/^\d+$/.test(last) || ![1, 2].includes(Math.abs(step))) return numbers.take(successor(last));
  let next = Number(last) + step;
  while (next < 1 || numbers.has(String(next))) next += Math.abs(step);
  return numbers.take(String(next));
}
