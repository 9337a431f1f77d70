// Edits of a design's categories. Seats and areas refer to a category by its name.
import { readChart } from '../../../../../web/static/event/chart.js';
import { distance, parse } from '../../../../../web/static/map/colour.js';
import { mapAreas, mapSeats, mapShared, withFields, type Category, type Design, type Section } from '../model/design';
import { memo } from '../model/memo';

/** The buyers' map keeps a seat's category in a byte, and seats without a category take one of its values. */
export const MAX_CATEGORIES = 255;

/**
 * Okabe and Ito's colours, then Paul Tol's, which people with any common colour blindness tell apart. Their oranges, yellows and greys
 * are left out, because the map shows held seats in amber and sold ones in grey.
 */
export const PALETTE = ['#0072b2', '#009e73', '#cc79a7', '#56b4e9', '#d55e00', '#882255', '#117733', '#aa4499', '#332288', '#44aa99'] as const;

/** Returns the colours that the map gives to categories, as #rrggbb. One without a colour gets that of its place in the list. */
export function coloursOf(categories: readonly Category[]): string[] {
  return readChart({ categories }).categories.map(({ color }) => (color.length === 4 ? color.replace(/\w/g, '$&$&') : color).toLowerCase());
}

/** Colours that differ by less look alike. The map keeps a buyer's own seats this far from every category. */
const ALIKE = 160;

/** Adds a category in the colour of the palette that the fewest others resemble, unless the name is empty or taken, or there are too many. */
export function addCategory(design: Design, name: string): Design {
  if (!isFreeName(design, name) || design.categories.length >= MAX_CATEGORIES) return design;
  const used = coloursOf(design.categories);
  const uses = PALETTE.map((colour) => used.filter((other) => other === colour || (!PALETTE.some((own) => own === other) && distance(parse(other), parse(colour)) < ALIKE)).length);
  return { ...design, categories: [...design.categories, { name, color: PALETTE[uses.indexOf(Math.min(...uses))] }] };
}

export const isFreeName = (design: Design, name: string) => name !== '' && !design.categories.some((category) => category.name === name);

export function changeCategory(design: Design, name: string, fields: Partial<Pick<Category, 'display_name' | 'color'>>): Design {
  return withFields(design, { categories: mapShared(design.categories, (category) => (category.name === name ? withFields<Category>(category, fields) : category)) });
}

/** Its seats and areas follow. Nothing changes if the new name is empty or taken. */
export function renameCategory(design: Design, from: string, to: string): Design {
  if (!isFreeName(design, to)) return design;
  return reassign(withFields(design, { categories: mapShared(design.categories, (category) => (category.name === from ? { ...category, name: to } : category)) }), from, to);
}

/** Moves a category to an index. */
export function moveCategory(design: Design, name: string, to: number): Design {
  const from = design.categories.findIndex((category) => category.name === name);
  if (from < 0 || from === to || !(to in design.categories)) return design;
  const categories = withColours(design.categories);
  return { ...design, categories: categories.toSpliced(from, 1).toSpliced(to, 0, categories[from]) };
}

/** Its seats and areas get the category `heir`, or none if that is ''. */
export function removeCategory(design: Design, name: string, heir: string): Design {
  return reassign({ ...design, categories: withColours(design.categories).filter((category) => category.name !== name) }, name, heir);
}

/** Makes the default colours explicit, since they depend on the order and would change with it. */
function withColours(categories: readonly Category[]): Category[] {
  const colours = coloursOf(categories);
  return categories.map((category, i) => (category.color ? category : { ...category, color: colours[i] }));
}

function reassign(design: Design, from: string, to: string): Design {
  const moved = <T extends { category: string }>(part: T): T => (part.category === from ? { ...part, category: to } : part);
  return mapAreas(mapSeats(design, moved), moved);
}

const countSection = memo((section: Section) => {
  const counts = new Map<string, number>();
  for (const row of section.rows) for (const { category } of row.seats) counts.set(category, (counts.get(category) ?? 0) + 1);
  return counts;
});

/** Returns the number of seats and standing places, by the name of their category. */
export function countPlaces({ sections, areas }: Design): Map<string, number> {
  const counts = new Map<string, number>();
  const add = (n: number, category: string) => counts.set(category, (counts.get(category) ?? 0) + n);
  for (const section of sections) countSection(section).forEach(add);
  for (const { capacity, category } of areas) add(capacity, category);
  return counts;
}
