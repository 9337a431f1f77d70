import { CircleCheck, CloudCheck, CloudOff, CloudUpload, FilePlus, type LucideIcon } from 'lucide-preact';
import { UsherError } from '../../api/connect';
import { t } from '../../text/t';
import { explain } from '../../ui/Problem';
import type { OpenChart } from './open';

/** Returns why a save has failed. */
export function reasonOf(error: unknown): string {
  if (!(error instanceof UsherError)) return explain(error);
  if (error.status === 401) return t('You are no longer signed in.');
  return error.status === 0 || error.outcome === 'unknown' ? t('The server cannot be reached.') : explain(error);
}

function statusOf({ saver, work, outdated }: OpenChart): [LucideIcon, string] {
  const { is } = saver.state.value;
  if (is === 'saving') return [CloudUpload, t('Saving…')];
  if (is !== 'saved') return [CloudOff, t('Not saved')];
  const { edited, base, design } = work.value;
  if (!edited && base) return [CircleCheck, outdated.value ? t('Earlier version') : t('Published')];
  return edited || design.tracings.length > 0 ? [CloudCheck, t('Saved')] : [FilePlus, t('New chart')];
}

/** It is no live region, since it changes twice with every edit. A failure is announced by its notice. */
export function SaveStatus({ chart }: { chart: OpenChart }) {
  const [Icon, text] = statusOf(chart);
  return <p class="designer-saved" data-state={chart.saver.state.value.is}><Icon size={16} aria-hidden />{text}</p>;
}
