// The fields that rows, tables and seats have in common.
import type { ComponentChildren } from 'preact';
import { t } from '../../text/t';
import { CheckField, Field, SelectField, TextField } from '../../ui/fields';
import { hasLetters, labelsOf, ordinalOf, type Alphabet, type Sequence } from './sequence';

export const ALPHABETS: [Alphabet, string][] = [
  ['letters', 'A, B, C … AA, AB'],
  ['doubled', 'A, B, C … AA, BB'],
  ['numbers', '1, 2, 3'],
  ['small-letters', 'a, b, c … aa, ab'],
  ['small-doubled', 'a, b, c … aa, bb'],
  ['roman', 'I, II, III'],
];

/** The longest prefix or suffix. */
export const MAX_AFFIX = 32;

/** The server rejects control characters, which a pasted text can have. */
export const printable = (text: string) => text.replace(/\p{Cc}/gu, ' ');

interface Props {
  value: Sequence;
  set: (fields: Partial<Sequence>) => void;
}

export function StartField({ label, value, set }: Props & { label: string }) {
  const usual = labelsOf({ ...value, start: '', prefix: '', suffix: '' })(0);
  return (
    <Field label={label}>
      {(control) => <input {...control} autocomplete="off" maxLength={15} placeholder={usual} aria-invalid={ordinalOf(value) === undefined || undefined} value={value.start} onInput={(e) => set({ start: e.currentTarget.value })} />}
    </Field>
  );
}

export function OnlyField({ value, set }: Props) {
  return <SelectField label={t('Use')} value={value.only} onChange={(only) => set({ only })} options={[['all', t('All')], ['odd', t('Odd only')], ['even', t('Even only')]]} />;
}

export function SkipIOField({ value, set }: Props) {
  return hasLetters(value.alphabet) ? <CheckField label={t('Skip I and O')} value={value.skipIO} onChange={(skipIO) => set({ skipIO })} /> : null;
}

/** What few venues need. The children come first. */
export function MoreFields({ value, set, children }: Props & { children?: ComponentChildren }) {
  return (
    <details class="designer-more">
      <summary>{t('More options')}</summary>
      <div class="designer-group">
        {children}
        <div class="designer-pairs">
          <TextField label={t('Prefix')} maxLength={MAX_AFFIX} value={value.prefix} onChange={(text) => set({ prefix: printable(text) })} />
          <TextField label={t('Suffix')} maxLength={MAX_AFFIX} value={value.suffix} onChange={(text) => set({ suffix: printable(text) })} />
        </div>
        <TextField label={t('Leave out')} hint={t('Labels to skip, such as 13, 17')} value={value.skip} onChange={(skip) => set({ skip })} />
      </div>
    </details>
  );
}

export function Sample({ caption, text }: { caption: string; text: string }) {
  return (
    <p class="designer-sample">
      <small>{caption}</small>
      <samp dir="ltr">{text}</samp>
    </p>
  );
}
