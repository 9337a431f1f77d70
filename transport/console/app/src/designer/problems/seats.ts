// Checks of the seats and rows of one section. Each is cached, so an edit costs only as much as the sections that it changes.
import { publishedSection } from '../model/chart';
import { seatsOf, type Category, type Design, type Key, type Row, type Section } from '../model/design';
import { groupBy } from '../model/group';
import { lookalikeSeats } from '../model/looks';
import { memo } from '../model/memo';
import { doublesOf, partsOf } from '../model/names';
import { isCoordinate, isId, isText, isView, MAX_WHOLE } from '../model/rules';
import { error, ofSeats, seatsIn, warning, type DesignProblem } from './finding';
import { lookalikes } from './likeness';

export const allSeats = memo(seatsOf);

const seatsOfRows = (rows: readonly Row[]) => rows.flatMap(({ seats }) => seats);

export const categoryNames = memo((categories: readonly Category[]): ReadonlySet<string> => new Set(categories.map(({ name }) => name).filter(Boolean)));

export const categoryProblems = memo((section: Section, known: ReadonlySet<string>) =>
  ofSeats(section, allSeats(section).filter(({ category }) => !known.has(category)), (seats) => error('no-category', seats)),
);

/** Doubled labels are errors, unless the stored chart has them: whoever stored it has accepted those. */
export const doubledLabels = memo((section: Section, storedDoubles: readonly Key[] | undefined): DesignProblem[] => {
  const doubles = doublesOf(section);
  const stored = new Set(doubles.length > 0 ? storedDoubles : []);
  return [false, true].flatMap((old) => {
    const groups = doubles.filter(({ seats }) => seats.every(({ seat_id }) => stored.has(seat_id)) === old);
    const first = { row: groups[0]?.row, number: groups[0]?.seats[0].number };
    return ofSeats(section, groups.flatMap(({ seats }) => seats), (seats) => (old ? warning('stored-double', seats, first) : error('doubled-label', seats, first)));
  });
});

/** Like `doubledLabels`, for labels that differ only in how they are written. These can be in different sections. */
export function lookalikeLabels({ sections, storedDoubles }: Design): DesignProblem[] {
  const stored = new Set(storedDoubles);
  const added = lookalikeSeats(sections).filter((group) => !group.every(({ seat }) => stored.has(seat.seat_id)));
  return [...groupBy(added.flatMap((group) => group.slice(1)), ({ section }) => section)].map(([section, found]) =>
    error('similar-labels', seatsIn(section, found.map(({ seat }) => seat)), { row: found[0].row, number: found[0].seat.number }),
  );
}

export const labelProblems = memo((section: Section): DesignProblem[] => {
  const rows = [...partsOf(section)].map(([name, parts]) => ({ name, seats: seatsOfRows(parts) }));
  const similarRows = lookalikes(rows, ({ name }) => name);
  const invalid = rows.flatMap(({ name, seats }) => (isText(name) ? seats.filter(({ number }) => !isText(number)) : seats));
  return [
    ...(invalid.length > 0 || !rows.every(({ name }) => isText(name)) ? [error('bad-label', seatsIn(section, invalid))] : []),
    ...ofSeats(section, allSeats(section).filter(({ number }) => number === ''), (seats) => warning('no-number', seats)),
    // A section's only row often has no name.
    ...ofSeats(section, (rows.length > 1 && rows.find(({ name }) => name === '')?.seats) || [], (seats) => warning('no-row-name', seats)),
    ...ofSeats(section, similarRows.flatMap(({ item }) => item.seats), (seats) => warning('similar-rows', seats, { row: similarRows[0].item.name, other: similarRows[0].other })),
  ];
});

export const rowProblems = memo((section: Section): DesignProblem[] => {
  const rows = [...partsOf(section).values()];
  const disagreeing = rows.filter((parts) => parts.some(({ kind, whole }) => kind !== parts[0].kind || !whole !== !parts[0].whole));
  const long = rows.filter((parts) => parts[0].whole && seatsOfRows(parts).length > MAX_WHOLE);
  const report = (kind: 'parts-disagree' | 'whole-too-long', found: typeof rows) => (found.length > 0 ? [error(kind, seatsIn(section, seatsOfRows(found.flat())), { row: found[0][0].name })] : []);
  return [...report('parts-disagree', disagreeing), ...report('whole-too-long', long)];
});

export const valueProblems = memo((section: Section, unit: number): DesignProblem[] => {
  const views = new Set([section, ...section.rows, ...allSeats(section)].map(({ view }) => view));
  const invalid = new Set([...views].filter((view) => view && !isView(view)));
  const without = invalid.size === 0 ? [] : section.rows.flatMap((row) => row.seats.filter((seat) => [section, row, seat].some(({ view }) => invalid.has(view))));
  const published = publishedSection(section, unit);
  const away = new Set(published.rows.flatMap(({ seats }) => seats.filter(({ x, y }) => !isCoordinate(x) || !isCoordinate(y)).map(({ seat_id }) => seat_id)));
  const nameAway = !isCoordinate(published.x) || !isCoordinate(published.y);
  return [
    ...(invalid.size > 0 ? [error('bad-view', seatsIn(section, without))] : []),
    ...(away.size > 0 || nameAway ? [error('bad-position', seatsIn(section, allSeats(section).filter(({ seat_id }) => nameAway || away.has(seat_id))))] : []),
    ...ofSeats(section, allSeats(section).filter(({ seat_id }) => !isId(seat_id)), (seats) => error('bad-id', seats)),
  ];
});
