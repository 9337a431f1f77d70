// What a person has chosen in the Label panel, and what would come of it.
import type { Design } from '../model/design';
import type { Picked } from '../model/selection';
import { MAX_TEXT } from '../model/rules';
import { doubledBy, type Doubled } from './doubled';
import { labelsFor, relabel, type Labels } from './label';
import type { Join, Layout } from './layout';
import type { RowScheme } from './rows';
import type { SeatScheme } from './seats';
import { ordinalOf } from './sequence';

/** The labels of an undefined field stay unchanged. A scheme is a rule for generating labels, such as "A, B, C from the front". */
export interface Choice {
  rows?: RowScheme;
  tables?: RowScheme;
  seats?: SeatScheme;
  join: Join;
  /** For a single row, and a single seat. */
  name?: string;
  number?: string;
}

/** The choice that changes nothing. */
export const KEEP: Choice = { join: 'section' };

export const hasScheme = ({ rows, tables, seats }: Choice) => Boolean(rows ?? tables ?? seats);

export interface Outcome {
  design: Design;
  labels: Labels;
  doubled: Doubled[];
  /** Why it cannot be applied: a scheme's first label is not in its alphabet, or a label would be too long. */
  flaw?: 'start' | 'length';
}

/** @param layout  that of the selection, if the choice has a scheme */
export function outcomeOf(design: Design, picked: Picked, layout: Layout | undefined, choice: Choice): Outcome {
  const counted = labelsFor(design, layout ?? { lines: [], tables: [] }, choice);
  const { name, number } = choice;
  const labels: Labels = {
    names: name === undefined ? counted.names : new Map(picked.rows.map(({ row }) => [row.key, name.trim()])),
    numbers: number === undefined ? counted.numbers : new Map(picked.seats.map(({ seat_id }) => [seat_id, number.trim()])),
  };
  if ([choice.rows, choice.tables, choice.seats].some((scheme) => scheme && ordinalOf(scheme) === undefined)) return { design, labels, doubled: [], flaw: 'start' };
  if ([labels.names, labels.numbers].some((texts) => [...texts.values()].some(({ length }) => length > MAX_TEXT))) return { design, labels, doubled: [], flaw: 'length' };
  const next = relabel(design, labels);
  return { design: next, labels, doubled: doubledBy(design, next) };
}
