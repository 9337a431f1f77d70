// Turns the errors and warnings of a design into translated sentences.
import { plural, t } from '../../text/t';
import { LIMITS, MAX_CAPACITY, MAX_TEXT, MAX_WHOLE } from '../model/rules';
import { MAX_CATEGORIES } from '../paint/categories';
import type { DesignProblem } from './finding';

const MIB = 1 << 20;
/** Longer names are truncated, code points. */
const MAX_NAME_LENGTH = 40;

const short = (text = '') => ([...text].length > MAX_NAME_LENGTH ? `${[...text].slice(0, MAX_NAME_LENGTH).join('')}…` : text);

/** Says where a problem is and what it is: "Section Stalls: 12 seats have no category." */
export const describeProblem = (problem: DesignProblem): string => t('{where}: {what}', { where: whereIs(problem), what: whatIs(problem) });

/** A name such as "Section 1" already says what it is. */
const titled = (name: string, title: (name: string) => string) => (`${name} `.startsWith(title('')) ? name : title(name));

export function whereIs({ part, name: whole }: DesignProblem): string {
  const name = short(whole);
  switch (part) {
    case 'chart': return t('The chart');
    case 'category': return name ? titled(name, (text) => t('Category {name}', { name: text })) : t('A category');
    case 'floor': return name.trim() ? titled(name, (text) => t('Floor {name}', { name: text })) : t('A floor');
    case 'section': return name ? titled(name, (text) => t('Section {name}', { name: text })) : t('A section');
    case 'area': return name ? titled(name, (text) => t('Standing area {name}', { name: text })) : t('A standing area');
    case 'drawing': return name ? t('Drawing “{name}”', { name }) : t('A drawing');
    case 'focal-point': return t('The focal point');
  }
}

export function whatIs(problem: DesignProblem): string {
  const n = problem.keys.length;
  const values = { row: short(problem.row), number: short(problem.number), other: short(problem.other) };
  switch (problem.kind) {
    case 'nothing-to-sell': return t('There is nothing to sell yet. Draw seats or a standing area.');
    case 'too-many-seats': return t('It has more than {n} seats.', { n: LIMITS.seats });
    case 'too-many-rows': return t('It has more than {n} rows.', { n: LIMITS.rows });
    case 'too-many-sections': return t('It has more than {n} sections.', { n: LIMITS.sections });
    case 'too-many-areas': return t('It has more than {n} standing areas.', { n: LIMITS.areas });
    case 'too-many-categories': return t('It has more than {n} categories.', { n: LIMITS.categories });
    case 'categories-beyond-map': return t('It has more than {n} categories. The seat map shows wrong colours and prices for the seats of further ones.', { n: MAX_CATEGORIES });
    case 'too-many-drawings': return t('It has more than {n} drawings.', { n: LIMITS.drawings });
    case 'too-many-points': return t('Its lines and polygons have more than {n} points.', { n: LIMITS.points });
    case 'too-many-images': return t('It has more than {n} images.', { n: LIMITS.images });
    case 'too-many-imageBytes': return t('Its embedded images are larger than {n} MiB in all.', { n: LIMITS.imageBytes / MIB });
    case 'too-many-bytes': return t('It is larger than {n} MiB.', { n: LIMITS.bytes / MIB });
    case 'too-many-textBytes': return t('Its ids and names are larger than {n} MiB in all.', { n: LIMITS.textBytes / MIB });
    case 'no-name':
    case 'no-area-name': return t('It has no name.');
    case 'same-name': return t('Another one has the same name.');
    case 'similar-name': return t('Its name looks the same as “{other}”.', values);
    case 'bad-text': return t('A name or text has more than {n} characters, or an invisible one such as a tab.', { n: MAX_TEXT });
    case 'bad-label': return t('A row name or seat number has more than {n} characters, or an invisible one such as a tab.', { n: MAX_TEXT });
    case 'bad-colour': return t('A colour is not written like #0072b2.');
    case 'bad-view': return t('The address of a view is invalid. Write it like https://example.com/view.jpg or /view.jpg.');
    case 'bad-image': return t('An image needs an address that begins with https:// or /, or a PNG, JPEG or WebP file.');
    case 'bad-id': return t('An id is invalid or used twice. Delete what is marked, and draw it again.');
    case 'bad-position': return t('It lies too far out.');
    case 'bad-capacity': return t('Its capacity must be a whole number from 0 to {n}.', { n: MAX_CAPACITY });
    case 'bad-drawing': return t('It is incomplete, or has a setting that its kind of drawing cannot have.');
    case 'no-owner': return problem.other === 'table' ? t('This table top has no chairs any more. Delete it.') : t('This shape has lost its section or standing area. Delete it.');
    case 'no-floor': return t('It has no name, which buyers need to choose it.');
    case 'hidden-and-displayed': return t('Its name is hidden from buyers, but it has a display name.');
    case 'no-category': return problem.part === 'area' ? t('It has no category.') : plural('{n} seat has no category.', '{n} seats have no category.', n);
    case 'doubled-label': return doubled(n, values);
    case 'stored-double': return `${doubled(n, values)} ${t('The published chart has these doubles too.')}`;
    case 'parts-disagree': return t('The parts of row {row} differ in their kind, or in being sold whole. Make them alike, or rename one.', values);
    case 'whole-too-long': return t('Row {row} is sold whole, but has more than {n} seats.', { ...values, n: MAX_WHOLE });
    case 'no-number': return plural('{n} seat has no number.', '{n} seats have no number.', n);
    case 'no-row-name': return plural('{n} seat is in a row without a name.', '{n} seats are in a row without a name.', n);
    case 'similar-rows': return t('The rows “{row}” and “{other}” look the same on a ticket.', values);
    case 'similar-labels': return `${doubled(n, values)} ${t('Letter case, spaces and a final dot do not tell seats apart.')}`;
    case 'overlap': return problem.other === undefined
      ? plural('{n} seat overlaps another.', '{n} seats overlap others.', n)
      : plural('{n} seat overlaps section {other}.', '{n} seats overlap section {other}.', n, values);
    case 'on-stage': return plural('{n} seat is on the stage.', '{n} seats are on the stage.', n);
    case 'in-area': return plural('{n} seat is in the standing area {other}.', '{n} seats are in the standing area {other}.', n, values);
    case 'lone-companion': return plural('{n} companion seat has no wheelchair place beside it.', '{n} companion seats have no wheelchair place beside them.', n);
    case 'empty-floor': return t('It has no seats or standing areas, so neither it nor its drawings are published.');
    case 'floor-order': return t('It has only standing areas, so buyers find it after the floors with seats.');
    case 'empty-section': return t('It has no seats.');
    case 'no-focal-point': return t('There is a stage, but no focal point. Best available will prefer the middle of the chart.');
  }
}

function doubled(n: number, values: { row: string; number: string }): string {
  return values.row
    ? plural('{n} seat shares its label, such as row {row}, seat {number}.', '{n} seats share their labels, such as row {row}, seat {number}.', n, values)
    : plural('{n} seat shares its label, such as seat {number}.', '{n} seats share their labels, such as seat {number}.', n, values);
}
