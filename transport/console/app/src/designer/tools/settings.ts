// What the options of the tools describe. They last while the designer is open, and are no part of the design.
import { SEAT_PITCH } from '../../../../../web/static/event/units.js';
import type { BlockPlan } from '../edits/add';
import type { Drawing } from '../model/design';

export type Facing = 'stage' | 'up' | 'right' | 'down' | 'left';
export type Form = 'rect' | 'ellipse' | 'polygon';
export type IconName = NonNullable<Drawing['icon']>;

/** The most that one gesture adds. A drag that is longer stops growing. */
export const MOST = { rows: 100, seats: 200, boxLines: 6, boxChairs: 12, chairs: 40, tablesInLine: 20 };

export interface Settings extends BlockPlan {
  facing: Facing;
  /** The name of the section to add to. '': the tool chooses. */
  section: string;
  /** Whether a drag keeps the number of rows, and sets their spacing. Undefined: only on a floor with a traced picture. */
  stretch?: boolean;
  /** Of a single row. 0: as many as fit. */
  rowSeats: number;
  /** A single row takes a third point, which bends it. */
  bent: boolean;
  boxLines: number;
  /** In each line. */
  boxChairs: number;
  roundChairs: number;
  rectangularChairs: number;
  chairsAtEnds: boolean;
  /** A table or a box is sold whole. */
  whole: boolean;
  areaForm: Form;
  areaName: string;
  capacity: number;
  outlineForm: Exclude<Form, 'ellipse'>;
  stageRole: 'stage' | 'pitch';
  text: string;
  textSize: number;
  icon: IconName;
}

export const DEFAULTS: Settings = {
  rows: 10,
  seats: 20,
  widen: 0,
  spacing: SEAT_PITCH,
  rowSpacing: 1.6 * SEAT_PITCH,
  curve: 0,
  aisles: [],
  aisleWidth: 2 * SEAT_PITCH,
  facing: 'stage',
  section: '',
  rowSeats: 0,
  bent: false,
  boxLines: 2,
  boxChairs: 2,
  roundChairs: 8,
  rectangularChairs: 6,
  chairsAtEnds: false,
  whole: false,
  areaForm: 'rect',
  areaName: '',
  capacity: 100,
  outlineForm: 'rect',
  stageRole: 'stage',
  text: '',
  textSize: 14,
  icon: 'exit',
};
