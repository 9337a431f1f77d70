// What a check reports. It has no sentence, since results are cached: describe.ts writes one in the user's language.
import { middleOf } from '../../../../../web/static/event/box.js';
import { boxOfDrawing } from '../geometry/bounds';
import type { Area, Drawing, Key, Point, Seat, Section } from '../model/design';
import type { LIMITS } from '../model/rules';

export type ErrorKind =
  | 'nothing-to-sell' | `too-many-${keyof typeof LIMITS}` | 'no-name' | 'same-name' | 'bad-text' | 'bad-label' | 'bad-colour' | 'bad-view' | 'bad-id' | 'bad-position' | 'bad-capacity'
  | 'no-floor' | 'hidden-and-displayed' | 'no-category' | 'doubled-label' | 'similar-labels' | 'parts-disagree' | 'whole-too-long' | 'bad-drawing' | 'bad-image' | 'no-owner';

export type WarningKind =
  | 'stored-double' | 'no-number' | 'no-row-name' | 'no-area-name' | 'similar-name' | 'similar-rows' | 'overlap' | 'on-stage' | 'in-area'
  | 'empty-floor' | 'floor-order' | 'empty-section' | 'no-focal-point' | 'lone-companion' | 'categories-beyond-map';

/** What has a problem, and where it is. */
export interface Subject {
  part: 'chart' | 'category' | 'floor' | 'section' | 'area' | 'drawing' | 'focal-point';
  /** Of a drawing: its text, if any. */
  name: string;
  /** What to select to show it. */
  keys: readonly Key[];
  /** Where to mark it on the map. */
  marks: readonly Point[];
  /** Without one, it is on every floor. */
  floor?: string;
}

/** What a sentence needs besides the subject. */
interface Details {
  /** The row and the number of the first seat concerned. */
  row?: string;
  number?: string;
  /** The name of what the subject conflicts with. */
  other?: string;
}

export interface DesignProblem extends Subject, Details {
  /** An error prevents publishing. */
  severity: 'error' | 'warning';
  kind: ErrorKind | WarningKind;
}

export const error = (kind: ErrorKind, subject: Subject, details?: Details): DesignProblem => ({ severity: 'error', kind, ...subject, ...details });

export const warning = (kind: WarningKind, subject: Subject, details?: Details): DesignProblem => ({ severity: 'warning', kind, ...subject, ...details });

/** Returns the subject for a part that has no place on the map. */
export const named = (part: Subject['part'], name = ''): Subject => ({ part, name, keys: [], marks: [] });

export const seatsIn = ({ name, floor }: Section, seats: readonly Seat[]): Subject => ({ part: 'section', name, floor, keys: seats.map(({ seat_id }) => seat_id), marks: seats });

export const theArea = (area: Area): Subject => ({ part: 'area', name: area.name, floor: area.floor, keys: [area.area_id], marks: [area] });

export function theDrawing(drawing: Drawing): Subject {
  const marks = drawing.points?.length === 0 ? [] : [middleOf(boxOfDrawing(drawing))];
  return { part: 'drawing', name: drawing.text ?? '', floor: drawing.floor || undefined, keys: [drawing.key], marks };
}

/** Collects problems of seats. The seats of a section that have the same problem are one entry. */
export function ofSeats(section: Section, seats: readonly Seat[], report: (subject: Subject) => DesignProblem): DesignProblem[] {
  return seats.length > 0 ? [report(seatsIn(section, seats))] : [];
}

/** Returns the problems whose condition holds. */
export const those = (...problems: (DesignProblem | false)[]): DesignProblem[] => problems.filter((problem) => problem !== false);
