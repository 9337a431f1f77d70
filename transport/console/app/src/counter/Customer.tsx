import type { Api } from '../api/types';
import type { NamedChart } from '../map/seats';
import { t } from '../text/t';
import { CheckField, TextField } from '../ui';
import { Key } from './shortcuts';

export interface Details {
  name: string;
  email: string;
  /** By seat, or by the number of a standing place: pit#2. */
  names: Record<string, string>;
  accepted: boolean;
}

export const NO_DETAILS: Details = { name: '', email: '', names: {}, accepted: false };

/** Returns the fields of the booking. */
export function orderDetails({ name, email, names, accepted }: Details, { checkout }: Api['Event']) {
  const given = Object.entries(names).map(([place, text]) => [place, text.trim()]).filter(([, text]) => text);
  return {
    buyer_name: name.trim() || undefined,
    email: email.trim() || undefined,
    names: given.length > 0 ? Object.fromEntries(given) : undefined,
    accepted_terms: accepted && checkout?.terms_url ? [checkout.terms_url] : undefined,
  };
}

/**
 * Returns what a sale at the counter needs. The server requires the event's checkout settings only of buyers, so the counter applies
 * them itself. But what guests must give in order to get their tickets online would only hold up the line.
 */
export function neededAtCounter({ checkout = {}, guest_checkout }: Api['Event']): Api['CheckoutSettings'] {
  return guest_checkout ? { ticket_names: checkout.ticket_names } : checkout;
}

interface Props {
  event: Api['Event'];
  chart: NamedChart;
  hold: Api['Hold'];
  value: Details;
  onChange: (details: Details) => void;
}

/** Who buys. */
export function Customer({ event, chart, hold, value, onChange }: Props) {
  const asked = event.checkout ?? {};
  const needed = neededAtCounter(event);
  const need = (setting?: string) => (setting === 'required' ? { required: true, format: 'filled' as const } : { placeholder: t('Optional') });
  const places = !asked.ticket_names ? [] : [
    ...hold.seat_ids.map((id) => [id, chart.label(id)]),
    ...(hold.areas ?? []).flatMap(({ area_id, quantity }) => Array.from({ length: quantity }, (_, i) => [`${area_id}#${i + 1}`, `${chart.areaLabel(area_id)} ${i + 1}`])),
  ];
  return (
    <>
      <div class="fields">
        <div class="counter-keyed">
          <TextField label={t('Name')} name="buyer_name" maxBytes={128} {...need(needed.name)} value={value.name} onChange={(name) => onChange({ ...value, name })} />
          <Key name="D" />
        </div>
        <TextField label={t('E-mail')} name="email" type="email" maxBytes={254} {...need(needed.email)} value={value.email} onChange={(email) => onChange({ ...value, email })} />
        {places.map(([id, place]) => (
          <TextField
            key={id} label={t('Name for {place}', { place })} name={`names.${id}`} maxBytes={128} {...need(needed.ticket_names)}
            value={Object.hasOwn(value.names, id) ? value.names[id] : ''} onChange={(name) => onChange({ ...value, names: { ...value.names, [id]: name } })}
          />
        ))}
      </div>
      {asked.terms_url && (
        <CheckField
          label={t('The customer accepts the terms')} name="accepted_terms" hint={<a href={asked.terms_url} target="_blank" rel="noreferrer">{t('Read the terms')}</a>}
          value={value.accepted} onChange={(accepted) => onChange({ ...value, accepted })}
        />
      )}
    </>
  );
}
