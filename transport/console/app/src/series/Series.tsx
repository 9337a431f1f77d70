// An event's Series tab: the packages and the coming dates of its series, and below it each package's renewals.
import { CalendarPlus, Pencil, Plus } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { Link, useLocation } from 'wouter-preact';
import type { Api } from '../api/types';
import { may } from '../session/caller';
import { NotOffered } from '../shell/NotFound';
import { eventPath } from '../shell/paths';
import { PublicLink } from '../shell/PublicLink';
import type { EventTabProps } from '../shell/screens';
import { formatMoney } from '../text/format';
import { plural, t } from '../text/t';
import { Badge, Button, Card, LinkButton, Loaded, Table } from '../ui';
import { nightStart, useNights, type Night } from './nights';
import { PackageDialog } from './PackageDialog';
import { Renewals } from './Renewals';
import { packageName, usePackages, type Package } from './season';

export function Series({ event }: EventTabProps) {
  const nights = useNights(event);
  const packages = usePackages(event);
  const [edited, setEdited] = useState<{ old?: Package }>();
  const renewing = /\/series\/([^/]+)\/renewals$/.exec(useLocation()[0])?.[1];
  const renewed = packages.value?.find(({ name }) => name === renewing);
  if (renewing) return <Loaded load={packages}>{() => (renewed ? <Renewals event={event} of={renewed} /> : <NotOffered />)}</Loaded>;
  return (
    <div class="stack">
      <Card title={t('Packages')} actions={may('make') && <Button icon={Plus} onClick={() => setEdited({})}>{t('Add a package')}</Button>}>
        <Loaded load={packages}>
          {(items) => (items.length === 0
            ? <p class="muted">{t('A package, such as a season ticket, sells the same seat on several dates for one price.')}</p>
            : items.map((one) => <PackageLine key={one.name} event={event} of={one} onEdit={() => setEdited({ old: one })} />))}
        </Loaded>
      </Card>
      <Card title={t('Coming dates')} actions={may('make') && <LinkButton icon={CalendarPlus} href={`/events/new?${new URLSearchParams({ copy: event.event_id })}`}>{t('Add dates')}</LinkButton>}>
        <Loaded load={nights}>{(rows) => <Calendar rows={rows} />}</Loaded>
      </Card>
      {edited && nights.value && packages.value && <PackageDialog {...edited} event={event} nights={nights.value} all={packages.value} onSaved={packages.reload} onClose={() => setEdited(undefined)} />}
    </div>
  );
}

function PackageLine({ event: { event_id }, of, onEdit }: { event: Api['Event']; of: Package; onEdit: () => void }) {
  const prices = Object.values(of.prices).sort((a, b) => a.amount - b.amount).map(formatMoney);
  const facts = [plural('{n} date', '{n} dates', of.event_ids.length), [...new Set([prices[0], prices.at(-1)])].join(' – '), of.nights.length < of.event_ids.length && t('{n} still to come', { n: of.nights.length })];
  const open = of.status === 'open';
  return (
    <div class="series-package" role="group" aria-label={packageName(of)}>
      <p>
        <strong>{packageName(of)}</strong> {of.status === 'ended' && <Badge>{t('Ended')}</Badge>}{of.status === 'incomplete' && <Badge tone="bad">{t('Incomplete: save it again')}</Badge>}
        <small class="events-detail">{facts.filter(Boolean).join(' · ')}</small>
      </p>
      <div class="row">
        {open && may('run') && <LinkButton href={eventPath(event_id, `counter/${of.name}`)}>{t('Sell')}</LinkButton>}
        <LinkButton href={eventPath(event_id, `series/${of.name}/renewals`)}>{t('Renewals')}</LinkButton>
        {may('make') && <Button icon={Pencil} onClick={onEdit}>{t('Edit')}</Button>}
        {open && <PublicLink query={{ event: of.nights[0].event_id, package: of.name }}>{t('Buyers’ page')}</PublicLink>}
      </div>
    </div>
  );
}

function Calendar({ rows }: { rows: Night[] }) {
  const states = {
    upcoming: <Badge tone="info">{t('Scheduled')}</Badge>, on_sale: <Badge tone="good">{t('On sale')}</Badge>, sold_out: <Badge tone="info">{t('Sold out')}</Badge>,
    sale_over: <Badge>{t('Sale ended')}</Badge>, cancelled: <Badge tone="bad">{t('Cancelled')}</Badge>,
  };
  return (
    <Table
      label={t('Dates of the series')} rows={rows} rowKey={(night) => night.event_id} empty={<p class="muted">{t('All dates of this series are over.')}</p>}
      columns={[
        { title: t('Begins'), cell: (night) => <Link href={eventPath(night.event_id)}>{nightStart(night)}</Link> },
        { title: t('Event'), minor: true, cell: (night) => night.name },
        { title: t('Status'), cell: (night) => (night.unpublished && night.status !== 'cancelled' ? <Badge tone="warn">{t('Unpublished')}</Badge> : states[night.status]) },
        { title: t('Available'), end: true, minor: true, cell: ({ left, capacity }) => capacity && t('{left} of {capacity}', { left, capacity }) },
        { title: t('Lowest price'), end: true, minor: true, cell: ({ price }) => price && formatMoney(price) },
      ]}
    />
  );
}
