import { Download } from 'lucide-preact';
import { saveAs } from '../api/client';
import { t } from '../text/t';
import { ActionButton } from '../ui';

export interface FileQuery {
  format: 'csv' | 'xlsx';
  bom?: boolean;
}

/** Saves a table. The CSV has a byte order mark, without which Excel garbles names. */
export function Downloads({ fetchFile }: { fetchFile: (query: FileQuery) => Promise<Response> }) {
  const save = (query: FileQuery) => async () => saveAs(await fetchFile(query), `report.${query.format}`);
  return (
    <>
      <ActionButton icon={Download} action={save({ format: 'csv', bom: true })}>{t('CSV')}</ActionButton>
      <ActionButton icon={Download} action={save({ format: 'xlsx' })}>{t('Excel')}</ActionButton>
    </>
  );
}
