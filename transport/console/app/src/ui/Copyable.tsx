import { Copy } from 'lucide-preact';
import { useRef, useState } from 'preact/hooks';
import { t } from '../text/t';
import { Button } from './Button';
import { TextField } from './fields';

/** A text that cannot be edited, with a button that copies it. */
export function Copyable({ label, value }: { label: string; value: string }) {
  const input = useRef<HTMLInputElement>(null);
  const [copied, setCopied] = useState<string>();
  function copy() {
    input.current?.select(); // without HTTPS there is no clipboard, and the person copies the selection
    navigator.clipboard?.writeText(value).then(() => setCopied(value), () => {});
  }
  return (
    <div class="copyable">
      <TextField label={label} readOnly inputRef={input} value={value} onChange={() => {}} />
      <Button icon={Copy} onClick={copy}>{copied === value ? t('Copied') : t('Copy')}</Button>
    </div>
  );
}
