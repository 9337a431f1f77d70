// The cards about buyers that new events and an event's settings share.
import { useLayoutEffect, useRef } from 'preact/hooks';
import { useLoad } from '../api/load';
import { useMailEnabled } from '../mail/sending';
import { anonymousGuestsText } from '../text/server';
import { t } from '../text/t';
import { Card, CheckField, Notice, SelectField, TextField } from '../ui';
import { readVenue } from '../venues/known';
import { forGuests, type Editable, type Editing } from './editable';
import { apply, diff } from './patch';

interface Props extends Editing {
  /** Undefined for a venue that does not exist yet. */
  venueId: string | undefined;
  hasOrders?: boolean;
}

/** Returns what switches guest checkout. Switching it off again takes back the settings that came with it, unless they were edited. */
function useGuestSwitch({ value, set, venueId, hasOrders = false }: Props) {
  const termsOf = async (id: string | undefined, signal: AbortSignal) => (id && (await readVenue(id, signal)).terms_url) || '';
  const memory = useRef<{ firstVenue?: string; before?: Editable; terms?: string }>({ firstVenue: venueId }).current;
  const { value: terms } = useLoad(async (signal) => {
    const own = await termsOf(venueId, signal);
    memory.terms ??= venueId === memory.firstVenue ? own : await termsOf(memory.firstVenue, signal);
    return own;
  }, [venueId]);

  // The venue can be chosen after the switch, and a copy can go to another venue.
  useLayoutEffect(() => {
    if (terms === undefined) return;
    const shown = value.checkout.terms_url ?? '';
    if (value.guest_checkout && shown !== terms && (shown === memory.terms || (!shown && memory.before))) set({ checkout: { ...value.checkout, terms_url: terms || undefined } });
    memory.terms = terms;
  }, [terms]); // eslint-disable-line react-hooks/exhaustive-deps -- only a change of the venue's terms may replace the field

  return (on: boolean) => {
    const { before } = memory;
    memory.before = on ? value : undefined;
    if (on) return set(forGuests(value, memory.terms, hasOrders));
    const { mail_to, checkout } = before ? apply(before, diff(forGuests(before, memory.terms, hasOrders), value)) : value;
    set({ guest_checkout: undefined, confirm_email: undefined, mail_to, checkout });
  };
}

export function OnlineCard(props: Props) {
  const { value, set, hasOrders } = props;
  const mail = useMailEnabled();
  const switchGuests = useGuestSwitch(props);
  const mailTo = value.mail_to ?? 'guests';
  const recipients = {
    guests: t('Guests get their tickets, and hear of changes. Your own shop’s buyers get nothing from Usher.'),
    everyone: hasOrders ? t('Also buyers at the counter and in your own shop, including those who have already bought.') : t('Also buyers at the counter and in your own shop.'),
    nobody: t('Usher sends no tickets, and tells nobody of changes.'),
  };
  return (
    <Card title={t('Online sales')}>
      <CheckField
        label={t('Sell online to guests')} name="guest_checkout" value={Boolean(value.guest_checkout)} onChange={switchGuests}
        hint={t('Anybody can buy on the buyers’ page, without an account. Leave it off if buyers must sign in at your own shop.')}
      />
      {value.guest_checkout && (
        <>
          <CheckField
            label={t('Guests must confirm their e-mail address')} name="confirm_email" disabled={!mail && !value.confirm_email}
            hint={mail === false ? t('This needs mail, which is not set up.') : t('They enter a code from a message first. Limits per buyer then apply to each address.')}
            value={Boolean(value.confirm_email)} onChange={(on) => set({ confirm_email: on || undefined })}
          />
          {!value.confirm_email && <Notice tone="warn">{anonymousGuestsText()}</Notice>}
          {mail === false && <Notice tone="warn">{t('This server sends no mail, so guests have their tickets only in the browser in which they buy. Ask whoever runs it to set up mail.')}</Notice>}
        </>
      )}
      {(mail || value.mail_to) && (
        <SelectField
          label={t('Who gets mail')} name="mail_to" hint={recipients[mailTo]} value={mailTo} onChange={(mail_to) => set({ mail_to })}
          options={[['guests', t('Guests')], ['everyone', t('Everyone with an e-mail address')], ['nobody', t('Nobody')]]}
        />
      )}
    </Card>
  );
}

export function CheckoutCard({ value: { checkout, guest_checkout }, set }: Editing) {
  const ask = (key: 'email' | 'name' | 'ticket_names', label: string) => (
    <SelectField<'' | 'optional' | 'required'>
      label={label} name={`checkout.${key}`} value={checkout[key] ?? ''} onChange={(how) => set({ checkout: { ...checkout, [key]: how || undefined } })}
      options={[['', t('Not asked')], ['optional', t('Optional')], ['required', t('Required')]]}
    />
  );
  return (
    <Card title={t('What buyers are asked')}>
      <div class="fields events-narrow">
        {ask('email', t('E-mail address'))}
        {ask('name', t('Buyer’s name'))}
        {ask('ticket_names', t('Names on tickets'))}
      </div>
      <TextField
        label={t('Link to your terms')} name="checkout.terms_url" hint={t('If there is one, buyers must accept them.')} maxBytes={512} placeholder="https://"
        value={checkout.terms_url ?? ''} onChange={(url) => set({ checkout: { ...checkout, terms_url: url.trim() || undefined } })}
      />
      {guest_checkout && <small class="muted">{t('At the counter, the buyer’s name, e-mail address and the terms stay optional.')}</small>}
    </Card>
  );
}
