// What the person must know about the draft: a conflict, a save that fails, a newer version, work that was recovered.
import { X } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { useAction } from '../../api/action';
import { formatDateTime } from '../../text/format';
import { t } from '../../text/t';
import { Button } from '../../ui/Button';
import { Notice, type Tone } from '../../ui/display';
import { explain } from '../../ui/Problem';
import { UnreadableDesign } from './format';
import type { OpenChart } from './open';
import type { Conflict } from './saver';
import { reasonOf } from './SaveStatus';
import { unreadableText } from './UnreadableDraft';

interface Props {
  chart: OpenChart;
  onCopy: () => void;
}

export function Notices({ chart, onCopy }: Props) {
  const { saver, forbidden } = chart;
  const state = saver.state.value;
  const conflict = state.is === 'conflict';
  const kept = saver.kept.value ? t('Your changes are kept in this browser.') : t('Your changes are lost if you leave this page.');
  return (
    <>
      {conflict && <ConflictNotice chart={chart} conflict={state} onCopy={onCopy} />}
      {forbidden && <Notice tone="warn" action={<Button onClick={onCopy}>{t('Save as a copy…')}</Button>}>{t('You are not allowed to change this chart. Nothing that you do here is saved.')}</Notice>}
      {state.is === 'failed' && !forbidden && (
        <Notice tone={state.retrying && saver.kept.value ? 'warn' : 'bad'} action={<Button onClick={() => saver.flush()}>{t('Try again now')}</Button>}>
          <strong>{t('Not saved.')}</strong> {reasonOf(state.error)} {kept}
        </Notice>
      )}
      {chart.outdated.value && !conflict && <Outdated key={chart.current.value} chart={chart} />}
      {chart.recovered && <Closable tone="info">{t('Changes that had not been saved were restored from this browser.')}</Closable>}
    </>
  );
}

export function Closable({ tone, action, children }: { tone: Tone; action?: ComponentChildren; children: ComponentChildren }) {
  const [closed, setClosed] = useState(false);
  return closed ? null : <Notice tone={tone} action={<div class="row">{action}<Button kind="quiet" icon={X} aria-label={t('Dismiss')} onClick={() => setClosed(true)} /></div>}>{children}</Notice>;
}

function ConflictNotice({ chart, conflict: { theirs }, onCopy }: Props & { conflict: Conflict }) {
  const { run, busy, error } = useAction();
  const load = async () => {
    await chart.loadTheirs();
    chart.editor.status.value = t('Their work is loaded. Undo brings yours back.');
  };
  const actions = (
    <div class="row">
      <Button kind="primary" busy={busy} title={t('Undo brings yours back.')} onClick={() => run(load)}>{t('Load theirs')}</Button>
      <Button busy={busy} title={theirs && t('Overwrites their draft.')} onClick={() => run(() => chart.saver.keepMine())}>{t('Keep mine')}</Button>
      <Button onClick={onCopy}>{t('Save as a copy…')}</Button>
    </div>
  );
  return (
    <Notice tone="bad" action={actions}>
      <strong>{theirs ? t('{name} saved this draft on {time}.', { name: theirs.saved_by || t('Another editor'), time: formatDateTime(theirs.saved_at) }) : t('Another editor has published or discarded this draft.')}</strong>{' '}
      {theirs ? t('Nothing is saved until you choose. Keeping yours overwrites theirs.') : t('Nothing is saved until you choose.')}
      {Boolean(error) && <p>{error instanceof UnreadableDesign ? unreadableText(error.newer) : explain(error)}</p>}
    </Notice>
  );
}

function Outdated({ chart }: { chart: OpenChart }) {
  const { run, busy, error } = useAction();
  return (
    <Closable tone="warn" action={<Button busy={busy} title={t('Undo brings yours back.')} onClick={() => run(() => chart.discard({ keepTracings: true }))}>{t('Open the new version')}</Button>}>
      {t('Another version of this chart has been published since this draft began. Publishing the draft would replace it.')} {Boolean(error) && explain(error)}
    </Closable>
  );
}
