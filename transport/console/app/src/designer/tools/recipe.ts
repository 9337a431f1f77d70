// A drawing tool is a gesture, and a recipe that says what its points would add. Recipes are pure.
import type { Shape } from '../edits/add';
import type { Edited } from '../edits/edit';
import type { Design, Point } from '../model/design';
import { tracingOn } from '../tracing/edits';
import type { Constraint, GestureKind } from './gesture';
import type { Settings } from './settings';

export interface Situation {
  design: Design;
  floor: string;
  /** For new seats. The design may not have it yet. */
  category: string;
  settings: Settings;
}

/** Reports whether the floor has a picture of the venue's plan to trace. */
export const isOverPlan = ({ design, floor }: Pick<Situation, 'design' | 'floor'>): boolean => tracingOn(design, floor) !== undefined;

/** Reports whether a drag of the Rows tool goes from seat to seat, and keeps the number of rows. */
export const stretches = (situation: Omit<Situation, 'category'>): boolean => situation.settings.curve === 0 && (situation.settings.stretch ?? isOverPlan(situation));

export interface Added extends Edited {
  status: string;
}

/** What a gesture would add. The canvas shows it as a preview. */
export interface Proposal {
  /** By rows. */
  seats?: readonly (readonly Point[])[];
  shapes?: readonly Shape[];
  /** "12 rows × 24 seats" */
  caption: string;
  /** "288 seats in Stalls" */
  detail?: string;
  add(): Added;
}

export interface Recipe {
  gesture(settings: Settings): [GestureKind, Constraint?];
  /** What to do first. */
  hint(settings: Settings, situation: Situation): string;
  /** Returns undefined if the points make nothing, such as a rectangle without height. */
  propose(points: readonly Point[], situation: Situation): Proposal | undefined;
  /** The tool stays in use, to add more. */
  stays?: boolean;
  /** The end of a drag only gives a count, so it does not snap: a coarse grid would skip most counts. */
  counts?: boolean;
}
