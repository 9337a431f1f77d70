import { useState } from 'preact/hooks';
import { useLocation } from 'wouter-preact';
import { call } from '../api/client';
import { chartPath } from '../shell/paths';
import { t } from '../text/t';
import { Confirm, Dialog, Form, TextField, toast } from '../ui';
import type { Entry } from './entries';
import { chartName, sizeText } from './lists';
import { createUnder, ShortNameField } from './ShortName';
import { createDraft, readDraft, readVersion } from './stored';

interface Props {
  entry: Entry;
  onClose: () => void;
}

/** Copies the published version or, if there is none, the draft. */
async function copy({ chart_id: source, chart }: Entry, chart_id: string, name: string) {
  if (chart) {
    const body = { ...(await readVersion(source, chart.sha256)), name };
    return call('PUT', '/v1/charts/{chart_id}', { path: { chart_id }, query: { if_sha256: 'none', allow_duplicate_seats: true }, body, timeout: 120_000 });
  }
  const { design, pictures } = await readDraft(source);
  return createDraft(chart_id, { ...design, name }, pictures);
}

export function CopyDialog({ entry, onClose }: Props) {
  const [, navigate] = useLocation();
  const [name, setName] = useState(t('Copy of {name}', { name: chartName(entry.chart ?? entry.draft) }).slice(0, 128));
  // After a dot, the id still belongs to the same venue.
  const [chartId, setChartId] = useState(`${entry.chart_id.slice(0, 59)}${entry.chart_id.includes('.') ? '-' : '.'}copy`);
  async function submit() {
    await createUnder(chartId, () => copy(entry, chartId, name.trim()));
    toast(t('The chart is copied.'));
    navigate(chartPath(chartId));
  }
  return (
    <Dialog title={t('Copy the chart')} onClose={onClose}>
      <Form submit={t('Copy chart')} onSubmit={submit}>
        {entry.chart && entry.draft?.edited && <p>{t('This copies the published version, without the unpublished changes.')}</p>}
        <TextField label={t('Name')} name="name" required format="filled" maxLength={128} value={name} onChange={setName} />
        <ShortNameField value={chartId} onChange={setChartId} />
      </Form>
    </Dialog>
  );
}

export function DeleteDialog({ entry: { chart_id, chart, draft }, onClose }: Props) {
  const [, navigate] = useLocation();
  const path = { chart_id };
  return (
    <Confirm
      title={t('Delete the chart?')} confirm={t('Delete chart')} onClose={onClose}
      onConfirm={async (attempt) => {
        if (chart) await call('DELETE', '/v1/charts/{chart_id}', { ...attempt, path });
        else await call('DELETE', '/v1/charts/{chart_id}/draft', { ...attempt, path, query: { if_revision: draft.revision } });
        toast(t('The chart is deleted.'));
        navigate('/charts');
      }}
    >
      <p>
        {chart
          ? t('This deletes {name} ({size}) with all its earlier versions and unpublished changes. It cannot be undone.', { name: chartName(chart), size: sizeText(chart) })
          : t('This deletes the draft {name}, which has never been published. It cannot be undone.', { name: chartName(draft) })}
      </p>
    </Confirm>
  );
}
