import { Pencil, Plus } from 'lucide-preact';
import { useState } from 'preact/hooks';
import type { Api } from '../api/types';
import { channelName, ownTypeName, typeName } from '../counter/names';
import type { EventTabProps } from '../shell/screens';
import { t } from '../text/t';
import { taxesText } from '../text/tax';
import { Badge, Button, Card, CheckField, InputError, NumberField, Table, TextField } from '../ui';
import { editable, withoutType, type Editable, type TypeInfo } from './editable';
import { EntryDialog } from './EntryDialog';
import { entry, withEntry } from './patch';
import { useOwnTaxFields } from './taxFields';
import { isOnSale, periodText, stateOf, statusText } from './typeStates';

type Props = EventTabProps & { channels: string[] };

export function TicketTypes(props: Props) {
  const settings = editable(props.event);
  const [edited, setEdited] = useState<string>();
  const [adding, setAdding] = useState(false);
  return (
    <Card title={t('Ticket types')} actions={<Button icon={Plus} onClick={() => setAdding(true)}>{t('Add a ticket type')}</Button>}>
      <Table
        label={t('List of ticket types')}
        rows={['', ...Object.keys(settings.ticket_types)]}
        rowKey={(type) => type}
        columns={[
          { title: t('Type'), cell: (type) => typeName(settings, type) },
          { title: t('Sold'), cell: (type) => <>{conditions(settings, type)} <State event={props.event} type={type} /><small class="events-detail">{details(entry(settings.ticket_type_info, type))}</small></> },
          { title: t('Edit'), end: true, cell: (type) => <Button kind="quiet" icon={Pencil} aria-label={t('Edit {name}', { name: typeName(settings, type) })} onClick={() => setEdited(type)} /> },
        ]}
      />
      {adding && <TypeDialog {...props} type="" onClose={() => setAdding(false)} />}
      {edited === '' && <BaseTypeDialog {...props} onClose={() => setEdited(undefined)} />}
      {edited && <TypeDialog {...props} type={edited} onClose={() => setEdited(undefined)} />}
    </Card>
  );
}

function State({ event, type }: { event: Api['Event']; type: string }) {
  if (!entry(event.ticket_type_states, type)) return null;
  const cap = entry(event.ticket_type_info, type)?.tickets;
  return (
    <>
      <Badge tone={isOnSale(event, type) ? 'good' : 'neutral'}>{statusText(event, type)}</Badge>
      {cap && event.status !== 'cancelled' && <small class="events-detail">{t('{n} of {cap} left', { n: stateOf(event, type).left ?? 0, cap })}</small>}
    </>
  );
}

const details = (info: TypeInfo = {}) => [periodText(info), info.preselect && t('Preselected'), info.taxes && taxesText(info.taxes)].filter(Boolean).join(' · ');

function conditions(settings: Editable, type: string): string {
  const [reserved, rule] = [entry(settings.reserved_types, type), entry(settings.ticket_rules, type)];
  const who = !reserved ? t('To everybody') : reserved.channels?.length ? t('By staff, and to {channels}', { channels: reserved.channels.join(', ') }) : t('By staff only');
  const needs = rule?.needs?.length ? t('with {types}', { types: rule.needs.map((other) => typeName(settings, other)).join(' / ') }) : rule && t('with another ticket');
  return [who, needs, rule?.per_needed && t('up to {n} each', { n: rule.per_needed })].filter(Boolean).join(', ');
}

const withInfo = (settings: Editable, type: string, info: TypeInfo) => withEntry(settings.ticket_type_info, type, Object.values(info).some(Boolean) ? info : undefined);

/** Tickets without a type have the base type, of which only the name and the tax can change. */
function BaseTypeDialog(dialog: EventTabProps & { onClose: () => void }) {
  const [name, setName] = useState(ownTypeName(dialog.event));
  const taxes = useOwnTaxFields(entry(dialog.event.ticket_type_info, '')?.taxes, dialog.event.taxes);

  function changed(before: Editable): Editable {
    const label = name.trim();
    if (Object.keys(before.ticket_types).some((other) => typeName(before, other) === (label || t('Standard')))) throw new InputError('type', t('There is a ticket type with this name.'));
    return { ...before, ticket_type_info: withInfo(before, '', { display_name: label || undefined, taxes: taxes.read() }) };
  }
  return (
    <EntryDialog {...dialog} title={typeName(dialog.event)} submit={t('Save ticket type')} changed={changed} shared={[['ticket_type_info', '']]}>
      <TextField label={t('Name')} name="type" hint={t('What buyers, tickets and reports call the regular ticket, such as Adult.')} placeholder={t('Standard')} maxBytes={128} value={name} onChange={setName} />
      {taxes.fields}
    </EntryDialog>
  );
}

/** `type` is '' for a new type. Its original name stays its key, which tickets refer to, so renaming sets only its display name. */
function TypeDialog({ type, channels, ...dialog }: Props & { type: string; onClose: () => void }) {
  const settings = editable(dialog.event);
  const [name, setName] = useState(type && typeName(settings, type));
  const [reserved, setReserved] = useState(entry(settings.reserved_types, type));
  const [rule, setRule] = useState(entry(settings.ticket_rules, type));
  const [info, setInfo] = useState<TypeInfo>((type && entry(settings.ticket_type_info, type)) || {});
  const taxes = useOwnTaxFields(info.taxes, settings.taxes);
  const others = Object.keys(settings.ticket_types).filter((other) => other !== type);

  function changed(before: Editable): Editable {
    const label = name.trim();
    const key = type || label;
    if (['', ...others].some((other) => other === key || typeName(before, other) === label)) throw new InputError('type', t('There is a ticket type with this name.'));
    if (info.from && info.until && info.until <= info.from) throw new InputError('until', t('The sale of this type must end after it begins.'));
    return {
      ...before,
      ticket_types: withEntry(before.ticket_types, key, entry(before.ticket_types, key) ?? {}),
      ticket_type_info: withInfo(before, key, { ...info, display_name: label === key ? undefined : label, taxes: taxes.read() }),
      reserved_types: withEntry(before.reserved_types, key, reserved),
      ticket_rules: withEntry(before.ticket_rules, key, rule),
    };
  }
  const removal = { label: t('Remove ticket type'), consequences: t('Its prices are removed, and so are rules that need only this type. Tickets that are sold stay valid.'), changed: (before: Editable) => withoutType(before, type) };
  const shared = ['ticket_types', 'ticket_type_info', 'reserved_types', 'ticket_rules'].map((map) => [map, type]);
  return (
    <EntryDialog {...dialog} title={type ? typeName(settings, type) : t('New ticket type')} submit={t('Save ticket type')} changed={changed} {...(type && { removal, shared })}>
      <TextField label={t('Name')} name="type" hint={type ? t('As buyers see it.') : t('As buyers see it. It has the prices of the first type until you enter its own.')} required format="filled" maxBytes={type ? 128 : 64} value={name} onChange={setName} />
      <AvailabilityFields event={dialog.event} value={info} onChange={setInfo} />
      <CheckField label={t('Only staff can sell it')} value={Boolean(reserved)} onChange={(on) => setReserved(on ? {} : undefined)} />
      {reserved && <CheckboxGroup legend={t('Buyers of these channels can have it too')} options={channels} label={channelName} value={reserved.channels} onChange={(list) => setReserved({ channels: list })} />}
      <CheckField label={t('Only together with another ticket')} hint={t('Such as a child with an adult.')} value={Boolean(rule)} onChange={(on) => setRule(on ? {} : undefined)} />
      {rule && (
        <>
          <CheckboxGroup legend={t('If it must be of a certain type, choose which')} options={others} label={(other) => typeName(settings, other)} value={rule.needs} onChange={(needs) => setRule({ ...rule, needs })} />
          <NumberField label={t('Most for each such ticket')} min={1} max={1000} placeholder={t('No limit')} value={rule.per_needed} onChange={(per_needed) => setRule({ ...rule, per_needed })} />
        </>
      )}
      {taxes.fields}
    </EntryDialog>
  );
}

function AvailabilityFields({ event: { timezone, series }, value, onChange }: { event: Api['Event']; value: TypeInfo; onChange: (value: TypeInfo) => void }) {
  const time = (key: 'from' | 'until', label: string) => (
    <TextField
      label={label} name={key} type="datetime-local" min="2000-01-01T00:00" max="9999-12-31T23:59" hint={t('Optional. {zone} time.', { zone: timezone.replaceAll('_', ' ') })}
      value={value[key] ?? ''} onChange={(at) => onChange({ ...value, [key]: at || undefined })}
    />
  );
  return (
    <>
      <div class="fields">{time('from', t('On sale from'))}{time('until', t('On sale until'))}</div>
      <NumberField label={t('Number of tickets')} hint={series ? t('For each date, including those that are sold or in baskets.') : t('In total, including those that are sold or in baskets.')} min={1} max={100_000_000} placeholder={t('No limit')} value={value.tickets} onChange={(tickets) => onChange({ ...value, tickets })} />
      <CheckField label={t('Preselect it while it is on sale')} hint={t('For an early bird: buyers get it in place of the regular ticket, wherever you have entered a price for it.')} value={Boolean(value.preselect)} onChange={(on) => onChange({ ...value, preselect: on || undefined })} />
    </>
  );
}

interface SeveralProps {
  legend: string;
  options: string[];
  label?: (option: string) => string;
  value?: string[];
  /** Gets undefined for none. */
  onChange: (value: string[] | undefined) => void;
}

function CheckboxGroup({ legend, options, label = (option) => option, value = [], onChange }: SeveralProps) {
  if (options.length === 0) return null;
  function toggle(option: string, on: boolean) {
    const list = on ? [...value, option] : value.filter((other) => other !== option);
    onChange(list.length > 0 ? list : undefined);
  }
  return (
    <fieldset>
      <legend>{legend}</legend>
      <div class="events-checks">{options.map((option) => <CheckField key={option} label={label(option)} value={value.includes(option)} onChange={(on) => toggle(option, on)} />)}</div>
    </fieldset>
  );
}
