import { t } from '../text/t';
import { Button, Copyable, Dialog, Notice } from '../ui';

export type Secret = [label: string, value: string | undefined];

/** Shows secrets that the server will never return again. */
export function Secrets({ title, secrets, onClose }: { title: string; secrets: Secret[]; onClose: () => void }) {
  return (
    <Dialog title={title} onClose={onClose}>
      <Notice tone="warn">{t('Copy this now. It is not shown again.')}</Notice>
      {secrets.map(([label, value]) => value && <Copyable key={label} label={label} value={value} />)}
      <div class="row"><Button kind="primary" onClick={onClose}>{t('Done')}</Button></div>
    </Dialog>
  );
}
