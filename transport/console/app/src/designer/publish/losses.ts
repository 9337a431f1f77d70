// The server's warnings about what an event loses on another chart. Those about seats and areas end with a colon and their ids.
import type { Api } from '../../api/types';
import { labelOf, placesOf } from './places';

const LIST = /: ([^:]+)$/;

export const lostIds = ({ where, problem }: Api['Warning']) => (/^(blocks|channels|seat_prices)\b/.test(where) && LIST.exec(problem)?.[1].split(', ')) || [];

/** Returns the warnings with labels in place of ids. */
export function withLabels(warnings: Api['Warning'][], from: Api['Chart']): Api['Warning'][] {
  return warnings.map((warning) => {
    const labels = lostIds(warning).map((id) => labelOf(placesOf(from), id));
    return labels.length === 0 ? warning : { ...warning, problem: warning.problem.replace(LIST, () => `: ${labels.join('; ')}`) };
  });
}

/** Leaves out the warnings of a dry run that the move itself avoids, since it sends prices and renames categories. */
export function lossesIn(warnings: Api['Warning'][], renamedCategories: Record<string, string> = {}): Api['Warning'][] {
  return warnings.filter(({ where }) => !where.startsWith('prices.') && !Object.keys(renamedCategories).some((name) => where === `categories.${name}`));
}
