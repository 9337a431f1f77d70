// The renewals of one package: last season's subscribers, and what has become of the seats that are held for them.
import { Download, RefreshCcw } from 'lucide-preact';
import { useEffect, useState } from 'preact/hooks';
import { Link } from 'wouter-preact';
import { call, saveAs, send } from '../api/client';
import { useLoad, usePages } from '../api/load';
import type { Api, Query } from '../api/types';
import { placeName } from '../counter/names';
import { useChart, type NamedChart } from '../map/seats';
import { may } from '../session/caller';
import { orderPath } from '../shell/paths';
import { copyLink, publicAddress } from '../shell/PublicLink';
import { formatDateTime, formatMoney, formatNumber } from '../text/format';
import { plural, t } from '../text/t';
import { ActionButton, Badge, Button, Card, Empty, Loaded, Notice, PagedTable, SelectField, Stat } from '../ui';
import { nightStart } from './nights';
import { PayDialog, RENEWALS, StartDialog, type Report, type Subscriber } from './renewalDialogs';
import { packageName, type Package } from './season';

interface Props {
  event: Api['Event'];
  of: Package;
}

type Filter = NonNullable<Query<'GET', typeof RENEWALS>['status']>;

const PAGE = 100;

const statusNames = () => ({ held: t('Held'), renewed: t('Renewed'), declined: t('Declined'), expired: t('Expired'), not_held: t('Not held'), incomplete: t('Places missing') });

export function Renewals({ event, of }: Props) {
  const path = { event_id: event.event_id, name: of.name };
  const [running, setRunning] = useState(false);
  const [starting, setStarting] = useState(false);
  const load = useLoad((signal) => call('GET', RENEWALS, { path, query: { limit: 1 }, signal }), [path], { every: running ? 1500 : 15_000 });
  const status = load.value?.status;
  useEffect(() => setRunning(status === 'running'), [status]);
  const download = async () => saveAs(await send('GET', RENEWALS, { path, query: { format: 'csv' }, timeout: 600_000 }), 'renewals.csv');
  const actions = status && (
    <>
      {status !== 'none' && <ActionButton icon={Download} action={download}>{t('Download CSV')}</ActionButton>}
      {may('run') && of.status === 'open' && <Button kind={status === 'none' ? 'primary' : 'plain'} onClick={() => setStarting(true)}>{status === 'none' ? t('Start renewals') : t('Extend or retry')}</Button>}
    </>
  );
  return (
    <Card title={t('Renewals of {name}', { name: packageName(of) })} actions={actions}>
      <Loaded load={load}>
        {(report) => (
          <>
            {report.status === 'none'
              ? <Empty icon={RefreshCcw} title={t('No renewals yet')}><p>{t('Hold last season’s seats for its subscribers until a deadline. What they do not renew goes on sale.')}</p></Empty>
              : <><Progress event={event} report={report} /><Subscribers {...{ event, of, report }} onChange={load.reload} /></>}
            {starting && of.status === 'open' && <StartDialog {...{ event, of, report }} onDone={load.reload} onClose={() => setStarting(false)} />}
          </>
        )}
      </Loaded>
    </Card>
  );
}

function Progress({ event, report: { status, counts, deadline } }: { event: Api['Event']; report: Report }) {
  const names = statusNames();
  return (
    <>
      {status === 'running' && <Notice>{plural('Holding seats: {n} subscriber so far. You can leave this page.', 'Holding seats: {n} subscribers so far. You can leave this page.', counts.total)}</Notice>}
      {status === 'stopped' && <Notice tone="warn">{t('Not all subscribers were reached: the deadline passed, or the package was removed.')}</Notice>}
      <dl class="stats">
        <Stat label={names.renewed} value={formatNumber(counts.renewed)} note={plural('of {n} subscriber', 'of {n} subscribers', counts.total)} />
        <Stat label={names.held} value={formatNumber(counts.held)} note={deadline && t('Until {to}', { to: formatDateTime(deadline, event.timezone) })} />
        <Stat label={t('Declined or expired')} value={formatNumber(counts.declined + counts.expired)} />
        <Stat label={names.incomplete} value={formatNumber(counts.incomplete)} tone={counts.incomplete > 0 ? 'warn' : undefined} note={counts.not_held > 0 && t('{n} with nothing held', { n: counts.not_held })} />
      </dl>
    </>
  );
}

function Places({ chart, of, item: { seat_ids, areas = [], missed = [], types_dropped } }: { chart: NamedChart; of: Package; item: Subscriber }) {
  const reasons = {
    missing: t('not in the chart'), blocked: t('blocked'), channel: t('kept for another channel'), taken: t('held or sold'), too_many: t('too many places for one order'),
    unpriced: t('the package has no price for it'), whole: t('only sold with its whole table'), erased: t('the buyer’s data was erased'),
  };
  const when = (id?: string) => of.nights.filter((night) => night.event_id === id).map((night) => ` (${nightStart(night)})`);
  return (
    <>
      {[...seat_ids.map(chart.label), ...areas.map(({ area_id, quantity }) => `${quantity} × ${chart.areaLabel(area_id)}`)].join('; ')}
      {missed.map((place, i) => <div key={i} class="orders-problem">{placeName(chart, place)}: {reasons[place.reason]}{when(place.event_id)}</div>)}
      {types_dropped && <small class="orders-line">{t('Last season’s ticket types are not available.')}</small>}
    </>
  );
}

function Subscribers({ event, of, report, onChange }: Props & { report: Report; onChange: () => void }) {
  const path = { event_id: event.event_id, name: of.name };
  const [filter, setFilter] = useState<Filter | ''>('');
  const [paying, setPaying] = useState<Subscriber>();
  const chart = useChart(event).value;
  const pages = usePages((after, signal) => call('GET', RENEWALS, { path, query: { status: filter || undefined, after, limit: PAGE }, signal }), [path, filter]);
  // A reload returns to the first page, so the list follows the counts only while it has no more.
  const progress = JSON.stringify([report.counts, report.deadline]);
  useEffect(() => void ((pages.value?.items.length ?? 0) <= PAGE && pages.reload()), [progress]); // eslint-disable-line react-hooks/exhaustive-deps -- not for each page
  const names = statusNames();
  const tones = { held: 'info', renewed: 'good', declined: 'neutral', expired: 'neutral', not_held: 'bad' } as const;
  const places = (item: Subscriber) => chart && <Places {...{ chart, of, item }} />;
  const badge = (item: Subscriber) => <Badge tone={tones[item.status]}>{names[item.status]}</Badge>;
  const who = (item: Subscriber) => (
    <>
      <Link href={orderPath(item.from_booking_id)}>{item.buyer_name || item.from_code}</Link>
      <small class="orders-line orders-buyer">{item.email || t('No e-mail address')}</small>
      <small class="orders-phone">{places(item)} {badge(item)}</small>
    </>
  );
  const actions = (item: Subscriber) => (item.booking_id ? <Link href={orderPath(item.booking_id)}>{t('Open the order')}</Link> : item.hold_id && item.link && (
    <div class="row series-actions">
      {isSecureContext && <ActionButton kind="quiet" action={() => copyLink(`${publicAddress({ event: item.event_id!, package: of.name })}#offer=${item.link}`)}>{t('Copy link')}</ActionButton>}
      <Button kind="quiet" aria-label={t('Take payment from {name}', { name: item.buyer_name || item.from_code })} onClick={() => setPaying(item)}>{t('Take payment')}</Button>
    </div>
  ));
  function close() {
    setPaying(undefined);
    onChange();
  }
  return (
    <>
      <div class="toolbar"><SelectField label={t('Show')} hideLabel value={filter} onChange={setFilter} options={[['', t('All subscribers')], ...Object.entries(names) as [Filter, string][]]} /></div>
      <PagedTable
        label={t('Subscribers')} pages={pages} rowKey={(item) => item.from_booking_id} empty={<p class="muted">{t('No subscribers match.')}</p>}
        columns={[
          { title: t('Subscriber'), cell: who },
          { title: t('Seats'), minor: true, cell: places },
          { title: t('Status'), minor: true, cell: badge },
          { title: t('To pay'), end: true, minor: true, cell: ({ amount }) => amount && formatMoney(amount) },
          { title: t('Actions'), end: true, cell: actions },
        ]}
      />
      {paying && <PayDialog item={paying} onClose={close}>{places(paying)}</PayDialog>}
    </>
  );
}
