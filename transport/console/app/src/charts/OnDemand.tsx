import type { ComponentChildren } from 'preact';
import { useLoad } from '../api/load';
import { t } from '../text/t';
import { Page, Problem } from '../ui';
import { Loading } from '../ui/Loaded';
import type * as Drawing from './drawing';

let loaded: typeof Drawing | undefined;

/** Shows a screen of drawing.ts, once its script is there. It is a third of the console, and most staff never need it. */
export function OnDemand({ children }: { children: (screens: typeof Drawing) => ComponentChildren }) {
  const { error } = useLoad(async () => (loaded ??= await import('./drawing')), []);
  if (loaded) return <>{children(loaded)}</>;
  // Only a reload helps: browsers remember a failed import, and an upgraded server no longer has this release's script.
  const failure = t('The designer could not be loaded. The connection may be down, or Usher may have been upgraded since this page was opened.');
  return <Page title={t('Chart designer')}>{error ? <Problem error={failure} onRetry={() => location.reload()} /> : <Loading />}</Page>;
}
