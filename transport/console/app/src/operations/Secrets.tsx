import { Copy } from 'lucide-preact';
import { useRef, useState } from 'preact/hooks';
import { t } from '../text/t';
import { Button, Dialog, Notice, TextField } from '../ui';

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

function Copyable({ label, value }: { label: string; value: string }) {
  const input = useRef<HTMLInputElement>(null);
  const [copied, setCopied] = useState(false);
  function copy() {
    input.current?.select(); // without HTTPS there is no clipboard, and the person copies the selection
    navigator.clipboard?.writeText(value).then(() => setCopied(true), () => {});
  }
  return (
    <div class="operations-secret">
      <TextField label={label} readOnly inputRef={input} value={value} onChange={() => {}} />
      <Button icon={Copy} onClick={copy}>{copied ? t('Copied') : t('Copy')}</Button>
    </div>
  );
}
