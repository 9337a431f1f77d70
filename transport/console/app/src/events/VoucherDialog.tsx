import { useState } from 'preact/hooks';
import type { Attempt } from '../api/action';
import { call } from '../api/client';
import type { Api } from '../api/types';
import { savedText, useApplyTo } from '../series/applyTo';
import { amountText } from '../text/format';
import { plural, t } from '../text/t';
import { Button, Dialog, FileField, Form, InputError, NumberField, SelectField, TextField, toast } from '../ui';
import { shareBody, ShareFields, type Share } from './fields';
import { choose, requestOf, usePreview, VoucherFile, type Chosen } from './VoucherFile';
import { Warnings } from './Warnings';

/** Where the codes come from: the person types one, the server generates some, or a file has them. */
export type Source = 'code' | 'count' | 'file';

interface Props {
  event: Api['Event'];
  currency: string;
  source: Source;
  onAdded: () => void;
  onClose: () => void;
}

export function VoucherDialog({ event, currency, source, onAdded, onClose }: Props) {
  const [code, setCode] = useState('');
  const [count, setCount] = useState<number | undefined>(100);
  const [file, setFile] = useState<Chosen>();
  const load = usePreview(event.event_id, file);
  const needsDiscount = !file || (load.shown?.without_discount ?? 0) > 0;
  const [share, setShare] = useState<Share>({ kind: 'percent' });
  const [terms, setTerms] = useState<Pick<Api['Voucher'], 'uses' | 'tickets_per_use' | 'valid_until' | 'scope'>>({ uses: source === 'code' ? undefined : 1, scope: event.series ? 'series' : undefined });
  const [warnings, setWarnings] = useState<Api['Warning'][]>();
  const path = { event_id: event.event_id };

  async function request() {
    const { percent, amount } = shareBody(share);
    if (source === 'count') return { body: { count, percent, amount, ...terms } };
    if (source === 'code') return { body: { items: [{ code, percent, amount, ...terms }] } };
    const query = { ...terms, ...needsDiscount && { percent: percent === undefined ? undefined : `${percent}%`, amount: amount && `${amountText(amount.amount, currency)} ${currency}` } };
    return requestOf(file!, query);
  }
  /**
   * The API would overwrite an existing code, so a new one is checked first. A retry of the code in `sent` skips that check, since
   * an attempt whose response was lost may have created it.
   */
  const [sent, setSent] = useState('');
  async function checkIsNew() {
    if (source !== 'code' || sent === code) return;
    const { items } = await call('GET', '/v1/events/{event_id}/vouchers', { path, query: { code: code.trim() } });
    if (items.length > 0) throw new InputError('code', t('There is a voucher with this code. Withdraw it first.'));
    setSent(code);
  }
  const dates = useApplyTo(event, [code, count, share, terms, load.value], async (options) => {
    const own = await request();
    return call('POST', '/v1/events/{event_id}/series/vouchers', { ...options, ...own, query: { ...('query' in own && own.query), ...options.query } });
  }, source === 'code' && <small class="muted">{t('On a date that has this code, these terms replace the old ones.')}</small>);
  async function addToSeveral(attempt: Attempt) {
    toast(savedText(await dates.save(attempt)));
    onAdded();
    onClose();
  }
  async function add(attempt: Attempt) {
    await checkIsNew();
    const result = await call('POST', '/v1/events/{event_id}/vouchers', { ...attempt, path, timeout: 120_000, ...(await request()) });
    toast([plural('{n} voucher added.', '{n} vouchers added.', result.added), result.changed > 0 && source === 'file' && plural('{n} changed.', '{n} changed.', result.changed)].filter(Boolean).join(' '));
    onAdded();
    const unseen = result.warnings.filter(({ problem }) => !load.value?.warnings?.some((seen) => seen.problem === problem));
    if (unseen.length > 0) setWarnings(unseen);
    else onClose();
  }
  const [title, submit] = { code: [t('New voucher'), t('Add voucher')], count: [t('Generate vouchers'), t('Generate')], file: [t('Import vouchers'), t('Import')] }[source];
  return (
    <Dialog title={title} onClose={onClose}>
      {warnings ? <><Warnings warnings={warnings} /><div><Button kind="primary" autoFocus onClick={onClose}>{t('Done')}</Button></div></> : (
        <Form submit={dates.label(submit)} disabled={file && !load.ready} onSubmit={dates.several ? addToSeveral : add} onCancel={onClose}>
          {source === 'code' && <TextField label={t('Code')} name="code" hint={t('What buyers type. Capitals do not matter.')} required format="filled" maxBytes={64} value={code} onChange={setCode} />}
          {source === 'count' && <NumberField label={t('How many')} name="count" hint={t('Each gets a code that cannot be guessed. Download them as CSV afterwards.')} required min={1} max={200_000} value={count} onChange={setCount} />}
          {source === 'file' && <FileField label={t('File')} hint={t('A spreadsheet with a column “code”. The terms below are for lines that have none of their own.')} accept=".csv,.tsv,.txt,.xlsx,.ods" required onChange={(chosen) => setFile(chosen && choose(chosen))} />}
          {file && <VoucherFile load={load} value={file} onChange={setFile} />}
          {needsDiscount && <ShareFields label={t('Discount')} currency={currency} value={share} onChange={setShare} />}
          <div class="fields">
            <NumberField label={t('Orders for each code')} name="uses" min={1} max={10_000} placeholder={t('No limit')} value={terms.uses} onChange={(uses) => setTerms({ ...terms, uses })} />
            <NumberField label={t('Tickets in each order')} name="tickets_per_use" min={1} max={1000} placeholder={t('No limit')} value={terms.tickets_per_use} onChange={(tickets_per_use) => setTerms({ ...terms, tickets_per_use })} />
          </div>
          {event.series && (terms.uses || file) && (
            <SelectField<'series' | 'event'> label={t('Orders are counted')} name="scope" value={terms.scope ?? 'event'} onChange={(scope) => setTerms({ ...terms, scope })} options={[['series', t('For the whole series')], ['event', t('For each date')]]} />
          )}
          <TextField label={t('Last day')} name="valid_until" type="date" hint={t('Empty: until the sale ends.')} value={terms.valid_until ?? ''} onChange={(day) => setTerms({ ...terms, valid_until: day || undefined })} />
          {dates.fields}
        </Form>
      )}
    </Dialog>
  );
}
