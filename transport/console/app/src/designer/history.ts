// What can be undone and redone.
import { computed, signal } from '@preact/signals';
import type { Edited } from './edits/edit';
import type { Design } from './model/design';

export interface State extends Edited {
  floor: string;
}

export interface Step {
  label: string;
  before: State;
  after: State;
  /** An estimate of the step's memory: the number of seats that only this step retains. */
  weight: number;
}

/**
 * The oldest steps are dropped when all weigh more than `seats`, which is about 200 MB, but `steps` always stay. That is 1,600 edits
 * of a theatre's stalls, or 25 of every seat of a stadium.
 */
export const KEPT = { seats: 1_000_000, steps: 5 };

/** Designs share their unchanged sections. A changed one counts in full, because what has been computed from it stays with it. */
function weightOf(before: Design, after: Design): number {
  const kept = new Set(after.sections);
  return before.sections.filter((section) => !kept.has(section)).flatMap(({ rows }) => rows).reduce((sum, { seats }) => sum + seats.length, 1);
}

export class History {
  readonly #done = signal<readonly Step[]>([]);
  readonly #undone = signal<readonly Step[]>([]);
  /** The series of the last step. Consecutive edits of one series, such as keystrokes in a field, are merged into one step. */
  #series: string | undefined;

  readonly undoLabel = computed(() => this.#done.value.at(-1)?.label);
  readonly redoLabel = computed(() => this.#undone.value.at(-1)?.label);

  record(label: string, before: State, after: State, series?: string): void {
    const done = this.#done.peek();
    const joins = series !== undefined && series === this.#series && done.at(-1)!.after.selection === before.selection;
    const first = joins ? done.at(-1)!.before : before;
    const earlier = joins ? done.slice(0, -1) : done;
    const isBack = first.design === after.design; // a series that is back where it began leaves nothing to undo
    this.#done.value = isBack ? earlier : newest([...earlier, { label, before: first, after, weight: weightOf(first.design, after.design) }]);
    this.#undone.value = [];
    this.#series = isBack ? undefined : series;
  }

  /** Returns the step that has been undone, if there was one. */
  undo(): Step | undefined {
    return this.#transfer(this.#done, this.#undone);
  }

  redo(): Step | undefined {
    return this.#transfer(this.#undone, this.#done);
  }

  #transfer(from: { value: readonly Step[] }, to: { value: readonly Step[] }): Step | undefined {
    const step = from.value.at(-1);
    if (!step) return undefined;
    this.#series = undefined;
    from.value = from.value.slice(0, -1);
    to.value = [...to.value, step];
    return step;
  }
}

function newest(steps: readonly Step[]): readonly Step[] {
  let weight = 0;
  const tooOld = steps.findLastIndex((step, i) => (weight += step.weight) > KEPT.seats && i < steps.length - KEPT.steps);
  return steps.slice(tooOld + 1);
}
