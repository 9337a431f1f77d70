// An event's Prices tab, with its ticket types, fees, taxes and vouchers. The type '' is the standard one, and the channel ''
// general sale.
import { useRef, useState } from 'preact/hooks';
import { call } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { channelName, typeName } from '../counter/names';
import { useChart, type Chart } from '../map/seats';
import type { EventTabProps } from '../shell/screens';
import { amountText } from '../text/format';
import { plural, t } from '../text/t';
import { Card, EditsContext, Loaded, Notice, SelectField, Table } from '../ui';
import { channelsOf } from './channels';
import { SettingsForm } from './draft';
import { currencyIn, editable, inCurrency, type Editing } from './editable';
import { Fees } from './Fees';
import { CurrencyField, MoneyField, usualCurrency } from './fields';
import { entry, isEmpty, withEntry } from './patch';
import { Taxes } from './Taxes';
import { TicketTypes } from './TicketTypes';
import { Vouchers } from './Vouchers';
import './events.css';

export function Prices(tab: EventTabProps) {
  const { event } = tab;
  const chart = useChart(event);
  const settings = editable(event);
  const [chosen, setChosen] = useState(usualCurrency);
  const currency = currencyIn(settings) ?? chosen;
  const blocks = useLoad((signal) => call('GET', '/v1/events/{event_id}/blocks', { path: { event_id: event.event_id }, signal }), [event.event_id]);
  const named = [...channelsOf(event, blocks.value?.items), ...Object.keys(settings.channel_prices), ...Object.values(settings.reserved_types).flatMap((type) => type.channels ?? [])];
  const channels = [...new Set(named)].sort();
  if (event.status === 'cancelled') return <Notice>{t('A cancelled event cannot be changed.')}</Notice>;
  return (
    <div class="stack">
      <Card title={t('Prices')}>
        <Loaded load={chart}>
          {(loaded) => <SettingsForm {...tab} submit={t('Save prices')} shared={[['prices'], ['ticket_types'], ['channel_prices']]}>{(editing) => <Matrix {...editing} chart={loaded.chart} channels={channels} fallback={currency} onCurrency={setChosen} />}</SettingsForm>}
        </Loaded>
      </Card>
      <TicketTypes {...tab} channels={channels} />
      <div class="columns">
        <Fees {...tab} currency={currency} />
        <Taxes {...tab} />
      </div>
      <Vouchers {...tab} currency={currency} />
    </div>
  );
}

interface Props extends Editing {
  chart: Chart;
  channels: string[];
  /** The currency while there is no price. */
  fallback: string;
  onCurrency: (currency: string) => void;
}

/** The prices of everybody, or of one channel: a row for each category, and a column for each ticket type. */
function Matrix({ value, set, chart, channels, fallback, onCurrency }: Props) {
  const [channel, setChannel] = useState('');
  const [, redraw] = useState(0);
  const matrix = useRef<HTMLDivElement>(null);
  const currency = currencyIn(value) ?? fallback;
  const list: Api['ChannelPrices'] = channel ? (entry(value.channel_prices, channel) ?? {}) : value;
  const priceIn = (prices: Api['ChannelPrices'], type: string, category: string) => entry(type ? entry(prices.ticket_types, type) : prices.prices, category);

  function setPrice(type: string, category: string, price: Api['Money'] | undefined) {
    const row = withEntry(type ? entry(list.ticket_types, type) : list.prices, category, price);
    if (!channel) return set(type ? { ticket_types: withEntry(value.ticket_types, type, row) } : { prices: row });
    const kept = <T extends object>(map: T | undefined) => (isEmpty(map) ? undefined : map);
    const own = type ? { ...list, ticket_types: kept(withEntry(list.ticket_types, type, kept(row))) } : { ...list, prices: kept(row) };
    set({ channel_prices: withEntry(value.channel_prices, channel, own.prices || own.ticket_types ? own : undefined) });
  }
  function cell(type: string, { name, label }: Chart['categories'][number]) {
    const inherited = priceIn(value, type, name) ?? priceIn(list, '', name) ?? priceIn(value, '', name); // as the server falls back
    return (
      <MoneyField
        label={`${label || name}, ${typeName(value, type)}`} hideLabel currency={currency} placeholder={inherited ? amountText(inherited.amount, currency) : isEmpty(value.prices) ? t('Free') : undefined}
        name={`${channel && `channel_prices.${channel}.`}${type ? `ticket_types.${type}` : 'prices'}.${name}`} value={priceIn(list, type, name)} onChange={(price) => setPrice(type, name, price)}
      />
    );
  }
  function changeCurrency(next: string) {
    onCurrency(next);
    set(inCurrency(value, next));
  }
  /** A price that cannot be read counts as none, so its field must stay in the form until it is corrected. */
  function changeChannel(next: string) {
    const unreadable = matrix.current?.querySelector<HTMLInputElement>('input:invalid');
    if (!unreadable) return setChannel(next);
    unreadable.reportValidity();
    redraw((n) => n + 1); // resets the select
  }
  const ownPrices = Object.keys(value.seat_prices).length;
  return (
    <>
      <div class="toolbar">
        <EditsContext.Provider value={null}>
          {channels.length > 0 && <SelectField label={t('Prices for')} value={channel} onChange={changeChannel} options={[['', t('Everybody')], ...channels.map((name): [string, string] => [name, t('Seats of the channel {name}', { name: channelName(name) })])]} />}
        </EditsContext.Provider>
        <CurrencyField value={currency} onChange={changeCurrency} />
      </div>
      <div class="events-matrix" key={channel} ref={matrix}>
        <Table
          label={t('Prices by category')}
          rows={chart.categories}
          rowKey={(category) => category.name}
          columns={[
            { title: t('Category'), cell: ({ name, label }) => label || name },
            ...['', ...Object.keys(value.ticket_types)].map((type) => ({ title: typeName(value, type), cell: (category: Chart['categories'][number]) => cell(type, category) })),
          ]}
        />
      </div>
      <small class="muted">
        {t('An empty field has the price that it shows in italics. Tickets that are sold or in baskets keep their prices.')}{' '}
        {ownPrices > 0 && plural('{n} seat has a price of its own, which comes first.', '{n} seats have prices of their own, which come first.', ownPrices)}
      </small>
    </>
  );
}
