import { Download } from 'lucide-preact';
import { saveAs, send } from '../api/client';
import { t } from '../text/t';
import { ActionButton } from '../ui';
import { toCsv } from './csv';
import { readVersion } from './stored';

/** Saves a version of a chart. `name` is that of the file, without its extension. */
export function Exports({ chartId, sha256, name = chartId }: { chartId: string; sha256: string; name?: string }) {
  const json = async () => saveAs(await send('GET', '/v1/charts/{chart_id}', { path: { chart_id: chartId }, query: { sha256 } }), `${name}.json`);
  const csv = async () => saveAs(new Response(toCsv(await readVersion(chartId, sha256)), { headers: { 'Content-Type': 'text/csv' } }), `${name}.csv`);
  return (
    <>
      <ActionButton icon={Download} title={t('The whole chart, in Usher’s format')} action={json}>{t('Export JSON')}</ActionButton>
      <ActionButton icon={Download} title={t('A line for each seat, without drawings and colours')} action={csv}>{t('Export CSV')}</ActionButton>
    </>
  );
}
