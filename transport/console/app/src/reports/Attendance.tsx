import { Download, ScanLine } from 'lucide-preact';
import { call, saveAs, send } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { formatDateTime, formatNumber, formatPercent, formatTime } from '../text/format';
import { t } from '../text/t';
import { ActionButton, Card, Empty, Loaded, Meter, SelectField, Table, type Column } from '../ui';
import { DAY, MINUTE, periods } from './bars';
import { useChoice } from './choice';
import { Downloads } from './Downloads';
import { itemName, keyNames } from './keys';
import { REFRESH } from './Sales';
import { Bars } from './SalesPlots';

const KEYS = ['category', 'section', 'ticket_type', 'door', 'time'] as const;
type By = (typeof KEYS)[number];
type Item = Api['AttendanceItem'];

/** Milliseconds: a stadium's list takes a while. */
const GUESTS_TIMEOUT = 300_000;

const keyName = (by: By) => (by === 'door' ? t('Door') : by === 'time' ? t('Time') : keyNames()[by][0]);

/** Compares an event's tickets with their check-ins. */
export function Attendance({ event }: { event: Api['Event'] }) {
  const [by, setBy] = useChoice('attendance', KEYS);
  const path = { event_id: event.event_id };
  const read = (key: By, signal: AbortSignal) => call('GET', '/v1/events/{event_id}/attendance', { path, query: { by: key }, signal });
  const load = useLoad((signal) => Promise.all([read(by, signal), read('time', signal)]), [path, by], { every: REFRESH });
  const saveGuests = async () => saveAs(await send('GET', '/v1/events/{event_id}/tickets', { path, query: { format: 'xlsx', readable: true }, timeout: GUESTS_TIMEOUT }), 'guests.xlsx');
  return (
    <Card
      title={t('Attendance')}
      actions={
        <div class="report-actions">
          <SelectField label={t('Attendance by')} value={by} onChange={setBy} options={KEYS.map((key) => [key, keyName(key)])} />
          <Downloads fetchFile={(query) => send('GET', '/v1/events/{event_id}/attendance', { path, query: { by, ...query } })} />
          <ActionButton icon={Download} action={saveGuests}>{t('Guest list')}</ActionButton>
        </div>
      }
    >
      <Loaded load={load}>
        {([{ total, items }, times]) => total.checked_in === 0
          ? <Empty icon={ScanLine} title={t('Nobody is checked in')}>{t('The figures appear here with the first scan.')}</Empty>
          : (
            <>
              <p>{t('{used} of {tickets} tickets are checked in ({share}).', { used: total.checked_in, tickets: total.tickets, share: formatPercent(total.checked_in / total.tickets) })}</p>
              <div class="columns">
                <Arrivals items={times.items} timeZone={event.timezone} />
                <Table label={t('Rows of the attendance')} rows={items} rowKey={(item) => item.key} columns={columnsOf(by, total, event.timezone)} />
              </div>
            </>
          )}
      </Loaded>
    </Card>
  );
}

function Arrivals({ items, timeZone }: { items: Item[]; timeZone?: string }) {
  const { length, sums } = periods(items.map((item) => [Date.parse(item.key), item.checked_in]), [5 * MINUTE, 15 * MINUTE, 60 * MINUTE]);
  const name = sums.length * length > DAY ? formatDateTime : formatTime;
  return <Bars title={t('Check-ins')} note={t('per {n} minutes', { n: length / MINUTE })} bars={sums.map(([start, value]) => ({ name: name(start, timeZone), value }))} />;
}

function columnsOf(by: By, total: Api['AttendanceTotal'], timeZone?: string): Column<Item>[] {
  // A ticket that is not checked in has no door and no time, so these rows are shares of all check-ins.
  const ofCheckins = by === 'door' || by === 'time';
  const name = (item: Item) => (by === 'time' ? formatDateTime(item.key, timeZone) : by === 'door' ? item.name || t('Unnamed door') : itemName(by, item));
  const whole = (row: Api['AttendanceTotal']) => (ofCheckins ? total.checked_in : row.tickets);
  const share = (row: Api['AttendanceTotal']) => (whole(row) > 0 ? formatPercent(row.checked_in / whole(row)) : '');
  const count = (title: string, field: 'tickets' | 'checked_in'): Column<Item> => ({ title, end: true, cell: (item) => formatNumber(item[field]), total: formatNumber(total[field]) });
  return [
    { title: keyName(by), cell: name, total: t('Total') },
    ...(ofCheckins ? [] : [count(t('Tickets'), 'tickets')]),
    count(t('Checked in'), 'checked_in'),
    {
      title: t('Share'), end: true, minor: true, total: share(total),
      cell: (item) => whole(item) > 0 && <span class="report-share"><Meter label={name(item)} value={item.checked_in} max={whole(item)} /><span>{share(item)}</span></span>,
    },
  ];
}
