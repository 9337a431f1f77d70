import type { ComponentChildren } from 'preact';
import type { Load } from '../api/load';
import { t } from '../text/t';
import { Problem } from './Problem';

export function Loading() {
  return <p class="loading" role="status">{t('Loading…')}</p>;
}

/** Shows a value once it is there. If a reload fails, the error appears above the value that was loaded before. */
export function Loaded<T>({ load, children }: { load: Load<T>; children: (value: T) => ComponentChildren }) {
  const failed = Boolean(load.error) && !load.loading;
  return (
    <>
      {failed && <Problem error={load.error} onRetry={load.reload} />}
      {load.value === undefined ? !failed && <Loading /> : children(load.value)}
    </>
  );
}
