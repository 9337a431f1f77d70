// Makes the JSON paths in the server's messages about a chart file readable for staff.
import type { Api } from '../api/types';
import { t } from '../text/t';

const parts = (): Record<string, string> => ({
  zones: t('Zone'), subChartFloors: t('Floor'), sections: t('Section'), rows: t('Row'), tables: t('Table'), booths: t('Booth'), seats: t('Seat'),
  areas: t('Area'), generalAdmissionAreas: t('Area'), categories: t('Category'), drawings: t('Drawing'),
});

/** Matches a path into a JSON file, or else a quoted name, which must stay. */
const PATH = /"[^"]*"|\b(?:\w+\.)*\w+\[\d+\](?:\.\w+(?:\[\d+\])?)*/g;

function describePath(path: string): string {
  if (path.startsWith('"')) return path;
  return path.replace('.list[', '[').split('.').filter((step) => step !== 'subChart' && step !== 'layout').map((step) => {
    const [name, index] = step.split(/[[\]]/);
    return index ? `${parts()[name] ?? name} #${Number(index) + 1}` : name.replaceAll('_', ' ');
  }).join(', ');
}

/** Words the places in a message about a chart file: zones[0].rows[6] becomes “Zone #1, Row #7”. */
export const inWords = ({ where, problem }: Api['Warning']): Api['Warning'] => ({ where: where === 'chart' ? t('The file') : where.replace(PATH, describePath), problem: problem.replace(PATH, describePath).replace('set allow_duplicate_seats', 'tick “Allow duplicate seats”') });
