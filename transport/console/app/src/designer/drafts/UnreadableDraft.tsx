import { Download, FileWarning } from 'lucide-preact';
import { saveAs } from '../../api/connect';
import { formatDateTime } from '../../text/format';
import { t } from '../../text/t';
import { Button } from '../../ui/Button';
import { Empty } from '../../ui/display';
import type { Unreadable } from './open';

export const unreadableText = (newer: boolean) => (newer ? t('It was saved by a newer release of the designer. Reload the page to get that release.') : t('It is corrupt, or was saved by another application.'));

export const downloadJson = (value: unknown, name: string) => saveAs(new Response(JSON.stringify(value), { headers: { 'Content-Type': 'application/json' } }), name);

/** Shown in place of the designer, so that nobody replaces such a draft unawares. */
export function UnreadableDraft({ unreadable: { draft, newer }, onReplace }: { unreadable: Unreadable; onReplace: () => void }) {
  return (
    <Empty icon={FileWarning} title={t('The draft cannot be opened')}>
      <p>{t('{name} saved this draft on {time}.', { name: draft.saved_by || t('Another editor'), time: formatDateTime(draft.saved_at) })} {unreadableText(newer)}</p>
      <p>{t('If you go on without it, your first change replaces it.')}</p>
      <div class="row">
        <Button icon={Download} onClick={() => downloadJson(draft, `${draft.chart_id}.draft.json`)}>{t('Download the draft')}</Button>
        <Button onClick={onReplace}>{t('Go on without it')}</Button>
      </div>
    </Empty>
  );
}
