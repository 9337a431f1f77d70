import { useMemo } from 'preact/hooks';
import type { Api } from '../../api/types';
import { plural, t } from '../../text/t';
import { diffCharts, KINDS, type Change } from './diff';
import { DiffMap } from './DiffMap';
import { countText, summarise } from './summary';
import './publish.css';

const MOST_SECTIONS = 50;
const MOST_ROWS = 8;
/** With more lines than this, each kind of change begins folded. */
const OPEN_UP_TO = 14;

/** Shows seats and areas on the designer's map. Those that the design lacks are shown where a version has them. */
export type Show = (ids: readonly string[], version: Api['Chart']) => void;

interface Props {
  from: Api['Chart'];
  to: Api['Chart'];
  renamedIds?: Record<string, string>;
  onShow?: Show;
}

/** What differs between two charts, by section and row, beside a map of it. */
export function Changes({ from, to, renamedIds, onShow }: Props) {
  const diff = useMemo(() => diffCharts(from, to, renamedIds), [from, to, renamedIds]);
  const kinds = useMemo(() => KINDS.filter((kind) => diff[kind].length > 0).map((kind) => ({ kind, count: countText(diff[kind]), sections: summarise(kind, diff[kind], MOST_ROWS) })), [diff]);
  const map = useMemo(() => <DiffMap to={to} diff={diff} />, [to, diff]);
  const open = kinds.flatMap(({ sections }) => sections.flatMap(({ lines }) => lines)).length <= OPEN_UP_TO;
  const titles = { added: t('Added'), removed: t('Removed'), renamed: t('Renamed'), moved: t('Moved'), recategorised: t('Other category'), resized: t('Other capacity'), flagged: t('Other marks or view') };
  const aspects = { name: t('the name'), categories: t('the categories'), drawings: t('the drawings'), focal_points: t('the focal point') };
  const other = new Intl.ListFormat(document.documentElement.lang || undefined).format(diff.other.map((aspect) => aspects[aspect]));
  const show = (changes: readonly Change[], what: string) => onShow && (
    <button type="button" class="publish-link" aria-label={t('Show on the map: {what}', { what })} onClick={() => onShow(changes.map((change) => change.to.id), from)}>{t('Show')}</button>
  );
  return (
    <div class="publish-changes">
      <div>
        {kinds.map(({ kind, count, sections }) => (
          <details key={kind} open={open} data-kind={kind}>
            <summary>{t('{kind}: {count}', { kind: titles[kind], count })}</summary>
            <ul>
              {sections.slice(0, MOST_SECTIONS).map(({ name, changes, lines, moreRows }, i) => (
                <li key={i}>
                  <strong>{name}</strong> {show(changes, `${titles[kind]}, ${name}`)}
                  <ul>
                    {lines.map((line, k) => <li key={k}>{line}</li>)}
                    {moreRows > 0 && <li>{plural('{n} more row', '{n} more rows', moreRows)}</li>}
                  </ul>
                </li>
              ))}
              {sections.length > MOST_SECTIONS && <li>{plural('{n} more section', '{n} more sections', sections.length - MOST_SECTIONS)}</li>}
              {sections.length > 1 && onShow && <li>{t('All sections')} {show(diff[kind], titles[kind])}</li>}
            </ul>
          </details>
        ))}
        {kinds.length === 0 && <p>{t('No seat is added, removed, renamed or moved.')}</p>}
        {other && <p class="muted">{t('There are changes to {aspects}.', { aspects: other })}</p>}
      </div>
      {map}
    </div>
  );
}
