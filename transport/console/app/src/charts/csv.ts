// Writes a chart as a spreadsheet that Usher imports again with the same seats and ids. It has no place for drawings and colours.
import type { Api } from '../api/types';

type Cell = string | number | boolean | undefined;
type Line = Partial<Record<(typeof COLUMNS)[number], Cell>>;

/** The headers of docs/reference/files.md#charts. The floor precedes the section, because the importer joins them in that order. */
const COLUMNS = ['seat_id', 'floor', 'section', 'row', 'number', 'category', 'capacity', 'x', 'y', 'accessible', 'companion', 'restricted_view', 'whole', 'view', 'section_display_name', 'category_display_name'] as const;
const REQUIRED = new Set(['section', 'row', 'number']);

/** Where a formula could begin: as in transport/internal/boxoffice/spreadsheet, at the start, and after what a spreadsheet may take for the end of a cell. */
const FORMULA = /(^|[;\t\r\n])( *)(?=[=+\-@＝＋－＠])/g;
/** Labels that a spreadsheet would turn into a number or a date: 007, 1E3, 1-2. */
const CONVERTED = /^(0\d+|\d+[-/.e]\d+([-/.]\d+)?)$/i;

/**
 * Keeps a spreadsheet from running a text as a formula (CSV injection), or converting it to a number or a date. Such a text is
 * written as ="…", which both spreadsheets and Usher read as the text within. If it has a quote or a separator, it could break out
 * of that. Each possible formula then gets a leading apostrophe instead, which an import does not remove.
 */
function escapeForSpreadsheet(text: string): string {
  const marked = text.replace(FORMULA, '$1$2\'');
  if (/[";\t\r\n]/.test(text)) return marked;
  return marked !== text || CONVERTED.test(text) ? `="${text}"` : text;
}

function cellText(cell: Cell): string {
  const text = typeof cell === 'string' ? escapeForSpreadsheet(cell) : typeof cell === 'number' ? String(cell) : cell ? 'yes' : '';
  return /[",;\t\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

function linesOf({ categories = [], sections = [], areas = [] }: Api['Chart']): Line[] {
  const shownAs = new Map(categories.map(({ name, display_name }) => [name, display_name]));
  const names = new Set([...sections, ...areas].map(({ floor, name }) => `${floor}\n${name}`));
  /**
   * The importer prefixes a section's name with its floor. So "Balcony Left" on the floor "Balcony" is written as "Left"
   * (`stripped`), unless that equals the floor's name or another name on the floor. `renamed` means that an import will change the
   * name, so the original is exported as the display name.
   */
  const placeOf = (name: string, floor = '') => {
    const rest = name.slice(floor.length + 1);
    const stripped = floor !== '' && name === `${floor} ${rest}` && rest !== floor && !names.has(`${floor}\n${rest}`);
    return { floor, section: stripped ? rest : name, renamed: floor !== '' && !stripped && name !== floor };
  };
  const seats = sections.flatMap(({ name, display_name, floor, view, rows }) => {
    const { renamed, ...place } = placeOf(name, floor);
    const section_display_name = display_name ?? (renamed ? name : undefined);
    const namelessFirst = rows.toSorted((a, b) => Number(a.name !== '') - Number(b.name !== '')); // the importer fills an empty row cell from the line above
    return namelessFirst.flatMap((row) => row.seats.map((seat): Line => ({ ...seat, ...place, section_display_name, row: row.name, whole: row.whole, view: seat.view ?? row.view ?? view })));
  });
  const standing = areas.map(({ area_id, name, floor, ...area }): Line => ({ ...area, ...placeOf(name, floor), seat_id: area_id }));
  return [...seats, ...standing].map((line) => ({ ...line, category_display_name: shownAs.get(line.category as string) }));
}

export function toCsv(chart: Api['Chart']): string {
  const lines = linesOf(chart);
  const columns = COLUMNS.filter((column) => REQUIRED.has(column) || lines.some((line) => line[column] || line[column] === 0));
  const rows = chart.sections?.flatMap((section) => section.rows) ?? [];
  const allTables = rows.length > 0 && rows.every(({ kind }) => kind === 'table');
  const header = columns.map((column) => (column === 'row' && allTables ? 'table' : column));
  // Without a byte order mark, Excel garbles names.
  return `\uFEFF${[header, ...lines.map((line) => columns.map((column) => cellText(line[column])))].map((cells) => `${cells.join(',')}\r\n`).join('')}`;
}
