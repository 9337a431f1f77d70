import { useState } from 'preact/hooks';
import { t } from '../../text/t';
import { Dialog } from '../../ui/Dialog';
import { TextField } from '../../ui/fields';
import { Form } from '../../ui/Form';
import { InputError } from '../../ui/Problem';
import type { OpenChart } from './open';

interface Props {
  chart: OpenChart;
  onClose: () => void;
}

export function DiscardDialog({ chart, onClose }: Props) {
  async function discard() {
    await chart.discard();
    chart.editor.status.value = t('The draft is discarded.');
    onClose();
  }
  return (
    <Dialog title={t('Discard the draft?')} onClose={onClose}>
      <Form danger submit={t('Discard draft')} onSubmit={discard} onCancel={onClose}>
        <p>{chart.current.value ? t('The chart reverts to its published version, without the pictures that you have traced.') : t('This chart has never been published, so nothing of it remains.')}</p>
        <p class="muted">{t('You can undo this until you leave the designer.')}</p>
      </Form>
    </Dialog>
  );
}

export function CopyDialog({ chart, onClose, onSaved }: Props & { onSaved: (chartId: string) => void }) {
  const [id, setId] = useState(`${chart.chartId.slice(0, 59)}.copy`); // after a dot, the id is still that of the same venue
  async function save() {
    if (id === chart.chartId || !(await chart.saveCopy(id))) throw new InputError('chart_id', t('There is a chart with this short name already.'));
    if (chart.saver.state.peek().is === 'conflict') await chart.loadTheirs().catch(() => {}); // the conflict's notice stays, and offers it again
    onSaved(id);
  }
  return (
    <Dialog title={t('Save as a copy')} onClose={onClose}>
      <Form submit={t('Save the copy')} onSubmit={save} onCancel={onClose}>
        <p>{t('What you see now becomes the draft of a new chart.')}</p>
        <TextField label={t('Short name')} name="chart_id" hint={t('Letters, digits, dots, hyphens and underscores.')} required format="id" maxLength={64} value={id} onChange={setId} />
      </Form>
    </Dialog>
  );
}
