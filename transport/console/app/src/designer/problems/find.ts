// STUB: its owner replaces this file, and keeps this export.
import type { Design } from '../model/design';
import type { DesignProblem } from './problem';

export const findProblems = (_design: Design): readonly DesignProblem[] => [];
