// What a draft holds, and how it follows from the state of an editor.
// A tracing is a picture of the venue's plan to draw over. It is saved in the draft, but never published.
import { isCoarse, toChart } from '../model/chart';
import type { Design, Tracing } from '../model/design';

export type Pictures = Readonly<Record<string, string>>;

export interface Work {
  design: Design;
  /** Those that its tracings use. */
  pictures: Pictures;
  /** The sha256 of the version that it began from. */
  base?: string;
  /** Whether it differs from that version in more than its tracings. */
  edited: boolean;
}

/** What a design began from. */
export interface Origin {
  base?: string;
  /** The design of that version. It is not known for work that was resumed, or that has more than the version holds. */
  design?: Design;
}

export function workOf(design: Design, all: Pictures, origin: Origin): Work {
  const used = design.tracings.map(({ picture }) => picture).filter((name) => Object.hasOwn(all, name));
  const edited = (Object.keys(design) as (keyof Design)[]).some((part) => part !== 'tracings' && design[part] !== origin.design?.[part]);
  return { design, pictures: Object.fromEntries(used.map((name) => [name, all[name]])), base: origin.base, edited };
}

/** Without edits or tracings, a draft would only repeat its version. */
export const needsDraft = ({ design, edited }: Work) => edited || design.tracings.length > 0;

export const samePictures = (a: Pictures, b: Pictures) => Object.keys(a).length === Object.keys(b).length && Object.keys(a).every((name) => a[name] === b[name]);

export const sameWork = (a: Work, b: Work) => a.design === b.design && a.base === b.base && a.edited === b.edited && samePictures(a.pictures, b.pictures);

/** Gives a design the tracings of another, whose unit and floors may differ. A tracing whose floor is gone goes to a floor that has none. */
export function withTracingsOf(design: Design, other: Design): Design {
  // If its unit is coarse, `other` was published either in that unit or in unit 1: see `publishedUnit`. `design.unit` is near the
  // one that was used, and the square root is the geometric mean of the two.
  const published = isCoarse(other.unit) && design.unit < Math.sqrt(other.unit) ? 1 : other.unit;
  const factor = design.unit / published;
  const free = design.floors.filter((floor) => !other.tracings.some((tracing) => tracing.floor === floor));
  const tracings = other.tracings.flatMap((tracing): Tracing[] => {
    const floor = design.floors.includes(tracing.floor) ? tracing.floor : free.shift();
    const { x, y, width, height } = tracing;
    return floor === undefined ? [] : [{ ...tracing, floor, x: x * factor, y: y * factor, width: width * factor, height: height * factor }];
  });
  return tracings.length > 0 ? { ...design, tracings } : design;
}

/** Reports whether publishing keeps all but the tracings. A chart has no empty floors, and those without seats come last. */
export function fitsChart(design: Design): boolean {
  const { sections, areas } = toChart(design);
  const floors = [...new Set([...sections, ...areas].map(({ floor = '' }) => floor))];
  return design.floors.every((floor, i) => floor === (floors[i] ?? ''));
}
