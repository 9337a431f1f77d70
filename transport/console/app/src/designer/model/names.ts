// Names for what is added or copied. None repeats one that is taken.
import type { Row, Seat, Section } from './design';
import { groupBy } from './group';
import { memo } from './memo';
import { isShort, MAX_TEXT } from './rules';

/** Returns the name that people would write next: A, B … Z, AA, AB; 9, 10; Box 1, Box 2; Stalls, Stalls 2. It is never too long. */
export function successor(name: string): string {
  const next = following(name);
  return isShort(next) ? next : `${[...name].slice(0, MAX_TEXT - ' 1234567'.length).join('')} 2`;
}

function following(name: string): string {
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
  /** A shortcut for `take`: maps a taken name to the name at which an earlier search ended. All names between the two are taken. */
  readonly #ends = new Map<string, string>();

  /** @param after  returns the name that follows another */
  constructor(taken: Iterable<string>, readonly after = successor) {
    this.#taken = new Set(taken);
  }

  has(name: string): boolean {
    return this.#taken.has(name);
  }

  /** Takes the wanted name or, if that is in use, the first free one after it. */
  take(wanted: string): string {
    const passed = [];
    let name = wanted;
    for (; this.#taken.has(name); name = this.#ends.get(name) ?? this.after(name)) passed.push(name);
    for (const other of passed) this.#ends.set(other, name);
    this.#taken.add(name);
    return name;
  }
}

export const namesOf = (parts: readonly { name: string }[]) => new Names(parts.map(({ name }) => name));

/** Returns the names of a section's rows. If these skip I, no name is followed by I or by O. */
export function namesOfRows(rows: readonly Row[]): Names {
  const names = new Set(rows.map(({ name }) => name));
  const skips = names.has('H') && names.has('J') && !names.has('I') && !names.has('O');
  return new Names(names, (name) => successor(skips && (name === 'H' || name === 'N') ? successor(name) : name));
}

/** Returns the parts of each row of a section, by the row's name. */
export const partsOf = memo((section: Section): ReadonlyMap<string, readonly Row[]> => groupBy(section.rows, ({ name }) => name));

/** Returns the seat numbers of a row, in all its parts. */
export function numbersOf(section: Section, row: Row): Names {
  return new Names((partsOf(section).get(row.name) ?? []).flatMap(({ seats }) => seats.map(({ number }) => number)));
}

/** Returns a `numbersOf` for one edit. The parts of a row share its result, so no two of them take the same number. */
export function sharedNumbers(): typeof numbersOf {
  const byFirstPart = memo((first: Row, section: Section) => numbersOf(section, first));
  return (section, row) => byFirstPart(partsOf(section).get(row.name)![0], section);
}

/** Returns the groups of seats that have the same row and number. Seats without a number are in none. */
export const doublesOf = memo((section: Section): readonly { row: string; seats: readonly Seat[] }[] =>
  [...partsOf(section)].flatMap(([row, parts]) => {
    const all = parts.flatMap(({ seats }) => seats);
    if (new Set(all.map(({ number }) => number)).size === all.length) return [];
    return [...groupBy(all, ({ number }) => number)].filter(([number, seats]) => number && seats.length > 1).map(([, seats]) => ({ row, seats }));
  }),
);

/** Returns a function that gives the number for a seat in a copy of its row: its own, unless an earlier seat of the row has that too. */
export function numbersForCopies(section: Section): (seat: Seat) => string {
  const replaced = new Map<Seat, string>();
  for (const [name, doubles] of groupBy(doublesOf(section), ({ row }) => row)) {
    const numbers = numbersOf(section, partsOf(section).get(name)![0]);
    for (const seat of doubles.flatMap(({ seats }) => seats.slice(1))) replaced.set(seat, numbers.take(seat.number));
  }
  return (seat) => replaced.get(seat) ?? seat.number;
}

/** Takes the number for a seat beyond `last`, which follows `before`. It continues 1, 3 with 5 and 9, 8 with 7, if that is free. */
export function continueNumbers(numbers: Names, before: string | undefined, last: string): string {
  if (before === undefined || ![before, last].every((number) => /^\d{1,9}$/.test(number))) return numbers.take(successor(last));
  const digits = [before, last].find((number) => /^0\d/.test(number))?.length ?? 0;
  const written = (number: number) => String(number).padStart(digits, '0');
  const [from, step] = [Number(last), Number(last) - Number(before)];
  // True if the row seems to have only odd or only even numbers.
  const alternate = Math.abs(step) === 2 || (step % 2 === 0 && !numbers.has(written(from - 1)) && !numbers.has(written(from + 1)));
  const stride = alternate ? 2 : 1;
  let next = from + (step === -stride ? step : stride);
  while (next < 1 || numbers.has(written(next))) next += stride;
  return numbers.take(written(next));
}
