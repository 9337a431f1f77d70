import { Download } from 'lucide-preact';
import { saveAs } from '../api/client';
import { t } from '../text/t';
import { ActionButton } from '../ui';

export interface FileQuery {
  format: 'csv' | 'xlsx';
  readable: true;
}

/** Saves a table. */
export function Downloads({ fetchFile }: { fetchFile: (query: FileQuery) => Promise<Response> }) {
  const save = (query: FileQuery) => async () => saveAs(await fetchFile(query), `report.${query.format}`);
  return (
    <>
      <ActionButton icon={Download} action={save({ format: 'csv', readable: true })}>{t('CSV')}</ActionButton>
      <ActionButton icon={Download} action={save({ format: 'xlsx', readable: true })}>{t('Excel')}</ActionButton>
    </>
  );
}
