import { render, type ComponentChildren } from 'preact';
import { t } from '../text/t';
import { SelectField } from '../ui';
import { paper, type Paper } from './desk';
import './print.css';

/** Removes what was printed last. */
let printed: AbortController | undefined;

/**
 * Prints something without the screen around it. Phones send `afterprint` before they have rendered anything, so the content
 * stays, out of sight, until the person next touches the page.
 */
export function printOnly(content: ComponentChildren): void {
  printed?.abort();
  const done = (printed = new AbortController());
  const sheet = document.createElement('div');
  sheet.className = `print-sheet print-on-${paper.value}`;
  render(content, sheet);
  document.body.append(sheet);
  done.signal.onabort = () => {
    render(null, sheet);
    sheet.remove();
  };
  for (const name of ['pointerdown', 'keydown']) addEventListener(name, () => done.abort(), { capture: true, signal: done.signal });
  print();
}

export function PaperField() {
  const options: [Paper, string][] = [['sheet', t('A4 or Letter')], ['roll', t('80 mm receipt roll')]];
  return <SelectField label={t('Paper')} value={paper.value} onChange={paper.set} options={options} />;
}
