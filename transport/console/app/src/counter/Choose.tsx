import { Map as MapIcon } from 'lucide-preact';
import { useEffect, useState } from 'preact/hooks';
import { useAction } from '../api/action';
import { useLoad, useSettled } from '../api/load';
import { runningPresales } from '../events/channels';
import type { House } from '../map/house';
import type { NamedChart } from '../map/seats';
import { HouseMap } from '../map/StaffMap';
import type { Product } from '../series/season';
import { t } from '../text/t';
import { Button, Card, CheckField, Notice, SelectField, TextField, useEdits } from '../ui';
import { countOf, EMPTY, isEmpty, withCount, type Basket } from './basket';
import { Bill } from './Bill';
import { Companions } from './Companions';
import { blocksOf, hasCode, quote } from './holding';
import { NamedSeats } from './NamedSeats';
import { feeName } from './names';
import { counterFees, counterPrices, startingType, waivedFees, withTypedSeats } from './offer';
import { FIRST_FIELD, Quantities, toQuantities } from './Quantities';
import { Refusal } from './Refusal';
import type { Sale } from './sale';
import { focusField, Key, Step } from './shortcuts';
import { StillWaiting } from './StillWaiting';

interface Props {
  event: Product;
  chart: NamedChart;
  house: House;
  sale: Sale;
  /** Reads the event again. */
  onOutdated: () => void;
}

/** The first step of a counter sale: fill the basket, and see its price. Nothing is held yet. `house` has the live seat states. */
export function Choose({ event, chart, house, sale, onOutdated }: Props) {
  const basket = sale.basket.value;
  const [showMap, setShowMap] = useState(Boolean(event.package));
  const [confirmed, setConfirmed] = useState<string[]>([]);
  const [submitted, setSubmitted] = useState<Basket>();
  const holding = useAction();
  useEdits(!isEmpty(basket));
  void house.revision.value; // renders again when seats change
  const blocks = blocksOf(house, basket);
  const offSale = blocks.flatMap(({ seat_ids }) => seat_ids);
  const deliberate = offSale.length > 0 && offSale.every((id) => confirmed.includes(id)); // a seat that is added must be confirmed too
  function setDeliberate(on: boolean) {
    setConfirmed(on ? offSale : []);
    setSubmitted(undefined);
  }
  const settled = useSettled(basket);
  const price = useLoad(async (signal) => (isEmpty(settled) ? null : quote(event, settled, blocksOf(house, settled), signal)), [settled, event.settings_version, event.package]);
  const change = (next: Basket) => holding.busy || (sale.basket.value = next);
  const error = (submitted === basket && holding.error) || (settled === basket && price.error);
  const outdated = hasCode(error, 'ticket_type_sold_out', 'ticket_type_not_on_sale');
  useEffect(() => void (outdated && onOutdated()), [outdated]); // eslint-disable-line react-hooks/exhaustive-deps -- once for each rejection

  function submit(e: Event) {
    e.preventDefault();
    const now = sale.basket.value;
    setSubmitted(now);
    void holding.run(async () => {
      if (isEmpty(now)) throw new Error(t('Enter a quantity, or name a seat.'));
      if (offSale.length > 0 && !deliberate) throw new Error(t('Some of these seats are not on general sale. Confirm that you want to sell them.'));
      await sale.hold(event, blocks);
    });
  }
  const prices = counterPrices(event, house.chart, basket);
  const [fees, waived = []] = [counterFees(event), waivedFees(event, basket)];
  const waive = (names: string[]) => change({ ...basket, waived: names });
  function clear() {
    change(EMPTY);
    setDeliberate(false);
    toQuantities();
  }
  const keys = {
    Q: toQuantities,
    S: () => focusField('seats'),
    V: () => focusField('voucher'),
    W: () => waive(waived.length < fees.length ? fees : []),
    M: () => setShowMap(!showMap),
    A: () => change({ ...basket, apart: !basket.apart }),
    H: () => setDeliberate(!deliberate),
    Escape: clear,
  };
  function addPlace(id: string) {
    const cell = { of: 'area', id, type: startingType(prices, { area: house.chart.areas.findIndex((area) => area.id === id) }, basket) } as const;
    change(withCount(basket, cell, countOf(basket, cell) + 1));
  }
  const soldOut = house.seats.known && house.seats.total[0] === 0 && house.seats.free.every((left) => left === 0);
  const presales = runningPresales(event).map((name): [string, string] => [name, name]);

  return (
    <Step keys={keys} start={FIRST_FIELD}>
      <form class="counter-columns" onSubmit={submit}>
        <div class="stack">
          {presales.length > 0 && !event.package && (
            <SelectField
              label={t('Presale')} hint={t('Until the general sale begins, only the customers of a presale can buy.')} options={[['', t('Choose…')], ...presales]}
              value={basket.presale ?? ''} onChange={(presale) => change({ ...basket, presale })}
            />
          )}
          {soldOut && <Notice tone="warn">{event.package ? t('No place is available on all dates.') : t('Nothing is left on general sale. You can still name blocked seats and those of channels.')}</Notice>}
          <Card title={t('Best available')} actions={<Key name="Q" />}>
            <Quantities {...{ event, house, basket }} onChange={change} />
            {house.chart.n > 0 && <div class="row"><CheckField label={t('Seats may be apart')} value={basket.apart} onChange={keys.A} /><Key name="A" /></div>}
          </Card>
          {house.chart.n > 0 && (
            <Card title={t('Particular seats')} actions={<Button icon={MapIcon} aria-pressed={showMap} aria-keyshortcuts="M" onClick={keys.M}>{t('Map')}<Key name="M" /></Button>}>
              <NamedSeats {...{ event, chart, house, basket }} onChange={change} />
              {blocks.length > 0 && <div class="row"><CheckField label={t('Sell these seats although they are not on general sale')} value={deliberate} onChange={setDeliberate} /><Key name="H" /></div>}
              {showMap && <HouseMap eventId={event.event_id} house={house} timeZone={event.timezone} height="24rem" selected={basket.seats.map(({ seat_id }) => seat_id)} onSelect={(ids) => change(withTypedSeats(prices, house, basket, ids))} onArea={addPlace} />}
            </Card>
          )}
        </div>
        <Card title={t('This sale')}>
          {fees.length > 0 && (
            <div class="counter-keyed counter-waivers">
              {fees.map((fee) => <CheckField key={fee} label={t('Waive {fee}', { fee: feeName(event, fee) })} value={waived.includes(fee)} onChange={(on) => waive(on ? [...waived, fee] : waived.filter((other) => other !== fee))} />)}
              <Key name="W" />
            </div>
          )}
          {price.value && !isEmpty(basket) ? <Bill {...{ event, chart }} priced={price.value} /> : !error && <p class="muted">{isEmpty(basket) ? t('Enter a quantity, or name a seat.') : t('Asking for the price…')}</p>}
          {event.has_vouchers && (
            <div class="counter-keyed">
              <TextField label={t('Voucher')} name="voucher" maxLength={128} value={basket.voucher} onChange={(voucher) => change({ ...basket, voucher })} />
              <Key name="V" />
            </div>
          )}
          <Companions event={event} chart={house.chart} seatIds={basket.seats.map(({ seat_id }) => seat_id)} />
          <StillWaiting busy={holding.busy} text={t('Still waiting for the server to hold the seats. Take no money yet.')} />
          {Boolean(error) && <Refusal {...{ error, event, chart, basket }} />}
          <div class="row">
            <Button type="submit" kind="primary" busy={holding.busy} aria-keyshortcuts="Enter">{t('Hold seats')}<Key name="Enter" /></Button>
            <Button aria-keyshortcuts="Escape" onClick={clear}>{t('Clear')}<Key name="Esc" /></Button>
          </div>
        </Card>
      </form>
    </Step>
  );
}
