// The chart designer: the workspace, with a draft that saves itself and the way to publish it.
import { Copy, Download, Smartphone, Trash2 } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useCallback, useRef, useState } from 'preact/hooks';
import type { Client } from '../api/connect';
import { useLoad } from '../api/load';
import { t } from '../text/t';
import { Button } from '../ui/Button';
import { Loaded } from '../ui/Loaded';
import { CopyDialog, DiscardDialog } from './drafts/dialogs';
import { MoreMenu } from './drafts/MoreMenu';
import { Closable, Notices } from './drafts/Notices';
import { openChart, OpenChart } from './drafts/open';
import { usePage } from './drafts/page';
import { SaveStatus } from './drafts/SaveStatus';
import { downloadJson, UnreadableDraft } from './drafts/UnreadableDraft';
import { needsDraft } from './drafts/work';
import { EditorContext } from './editor';
import { toChart } from './model/chart';
import { emptyDesign, type Design } from './model/design';
import { PreviewDialog } from './publish/PreviewDialog';
import { Publishing } from './publish/Publishing';
import { Removed, type Gone } from './publish/Removed';
import { Workspace } from './Workspace';
import './drafts/drafts.css';

export interface DesignerProps {
  client: Client;
  chartId: string;
  /** The URL of the client's server, unless that is the page's own. The browser keeps unsaved work by server and chart. */
  server?: string;
  /** Returns what a chart begins with that has neither a draft nor a version. By default it is empty. */
  start?: () => Design | Promise<Design>;
  /** Shown first in the top bar, such as a link back. */
  leading?: ComponentChildren;
  /** Called once the chart is stored and each chosen event has been tried. */
  onPublished?: (published: { chart_id: string; sha256: string }) => void;
}

export function Designer({ client, chartId, server = '', start = () => emptyDesign(chartId), leading, onPublished }: DesignerProps) {
  const [replace, setReplace] = useState<string>();
  const load = useLoad((signal) => openChart({ client, server, chartId, start, replace }, signal), [server, chartId, replace]);
  if (load.value instanceof OpenChart) return <Open chart={load.value} {...{ leading, onPublished }} />;
  return (
    <div class="designer-closed">
      <div class="row">{leading}<h1>{chartId}</h1></div>
      <Loaded load={load}>{(found) => 'draft' in found && <UnreadableDraft unreadable={found} onReplace={() => setReplace(found.draft.revision)} />}</Loaded>
    </div>
  );
}

type DialogName = 'publish' | 'preview' | 'copy' | 'discard';

/** It reads none of the editor's signals, so that an edit does not render it. The dialogs are outside the workspace and its shortcuts. */
function Open({ chart, leading, onPublished }: { chart: OpenChart } & Pick<DesignerProps, 'leading' | 'onPublished'>) {
  const { editor, saver } = chart;
  const root = useRef<HTMLDivElement>(null);
  const [dialog, setDialog] = useState<DialogName>();
  const [gone, setGone] = useState<Gone>();
  const [copy, setCopy] = useState<string>();
  const close = () => setDialog(undefined);
  const showPublishing = useCallback((open: boolean) => setDialog(open ? 'publish' : undefined), []);
  usePage(chart, root);

  /** A link within the page fires no `beforeunload`. Work that is only waiting for its save gets that on the way out. */
  function leaving(event: Event) {
    if (!(event.target as Element).closest('a, button') || !saver.unsaved) return;
    if (saver.state.peek().is === 'saving' || confirm(t('Your changes are not saved on the server. Leave anyway?'))) return;
    event.preventDefault();
    event.stopPropagation();
  }
  const heading = <><span class="designer-leading" onClickCapture={leaving}>{leading}</span><Title chart={chart} /></>;
  return (
    <EditorContext.Provider value={editor}>
      <div ref={root} class="designer-frame">
        <div class="designer-notices">
          <Notices chart={chart} onCopy={() => setDialog('copy')} />
          {copy && <Closable key={copy} tone="good">{t('Your work is saved as the draft of {id}.', { id: copy })}</Closable>}
          {gone && <Removed gone={gone} onClose={() => setGone(undefined)} />}
        </div>
        <Workspace editor={editor} heading={heading} actions={<Actions chart={chart} onDialog={setDialog} />} />
        <Publishing chart={chart} open={dialog === 'publish'} onOpen={showPublishing} onGone={setGone} onPublished={onPublished} />
        {dialog === 'preview' && <PreviewDialog design={editor.design.peek()} onClose={close} />}
        {dialog === 'discard' && <DiscardDialog chart={chart} onClose={close} />}
        {dialog === 'copy' && <CopyDialog chart={chart} onClose={close} onSaved={(id) => (setCopy(id), close())} />}
      </div>
    </EditorContext.Provider>
  );
}

function Title({ chart }: { chart: OpenChart }) {
  return <div class="designer-title"><h1>{chart.editor.design.value.name || chart.chartId}</h1><SaveStatus chart={chart} /></div>;
}

function Actions({ chart, onDialog }: { chart: OpenChart; onDialog: (name: DialogName) => void }) {
  const { forbidden } = chart;
  const items = [
    { label: t('Download as JSON'), icon: Download, run: () => downloadJson(toChart(chart.editor.design.peek()), `${chart.chartId}.json`) },
    { label: t('Save as a copy…'), icon: Copy, run: () => onDialog('copy') },
    { label: t('Discard draft…'), icon: Trash2, disabled: !needsDraft(chart.work.value), run: () => onDialog('discard') },
  ];
  return (
    <div class="designer-bar-actions">
      <Button icon={Smartphone} aria-label={t('Preview as a buyer')} onClick={() => onDialog('preview')}><span class="designer-wide-only">{t('Preview as a buyer')}</span></Button>
      <Button kind="primary" disabled={forbidden} onClick={() => onDialog('publish')}>{t('Publish…')}</Button>
      <MoreMenu items={items} />
    </div>
  );
}
