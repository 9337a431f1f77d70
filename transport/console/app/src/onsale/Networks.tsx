import { useState } from 'preact/hooks';
import type { Attempt } from '../api/action';
import { call } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { may } from '../session/caller';
import { formatNumber } from '../text/format';
import { plural, t } from '../text/t';
import { Button, Card, Confirm, Loaded, Notice, Table, type Column } from '../ui';

type Network = Api['Network'];

const POLL_EVERY = 4000;

/** The networks whose guests have the most of an event. Staff can remove one that runs a script. */
export function Networks({ event }: { event: Api['Event'] }) {
  const path = { event_id: event.event_id };
  const load = useLoad((signal) => call('GET', '/v1/events/{event_id}/networks', { path, signal, attempts: 1 }), [path], { every: POLL_EVERY });
  const [removing, setRemoving] = useState<Network>();
  const [outcome, setOutcome] = useState('');
  const hasRoom = Boolean(event.waiting_room);

  async function remove({ network_id }: Network, attempt: Attempt) {
    const removed = await call('DELETE', '/v1/events/{event_id}/networks/{network_id}', { ...attempt, path: { ...path, network_id } });
    setOutcome(removalText(network_id, removed));
    load.reload();
  }
  function columnsOf({ places_share, queue_share }: Api['NetworkList']): Column<Network>[] {
    const columns: (Column<Network> | false)[] = [
      { title: t('Network'), cell: (network) => <><code>{network.network_id}</code><div class="operations-phone"><small>{summaryOf(network, places_share)}</small></div></> },
      { title: t('Held'), end: true, minor: true, cell: ({ held_places }) => <Count n={held_places} share={places_share} /> },
      hasRoom && { title: t('In line'), end: true, minor: true, cell: ({ queued }) => <Count n={queued} share={queue_share} /> },
      hasRoom && { title: t('Inside'), end: true, minor: true, cell: ({ inside }) => formatNumber(inside) },
      hasRoom && { title: t('Deferred'), end: true, minor: true, cell: ({ deferred }) => formatNumber(deferred) },
      { title: t('Waiting list'), end: true, minor: true, cell: ({ waitlisted }) => formatNumber(waitlisted) },
      may('run') && { title: t('Actions'), end: true, cell: (network) => <Button onClick={() => setRemoving(network)}>{t('Remove')}</Button> },
    ];
    return columns.filter((column) => column !== false);
  }
  return (
    <Card title={t('Networks')}>
      {outcome && <Notice tone="good">{outcome}</Notice>}
      <Loaded load={load}>
        {(list) => (
          <>
            <p class="muted">
              {t('A network is all guests at one IP address: a household or a script, but also a campus or a mobile carrier.')}{' '}
              {list.places_share ? t('Each has a share, and guests without a confirmed e-mail address stop at half of it.') : t('This event does not limit them.')}
            </p>
            <Table
              label={t('Networks with the most places')} columns={columnsOf(list)} rows={list.items} rowKey={(network) => network.network_id}
              empty={<p>{t('No network holds places or has many guests waiting.')}</p>}
            />
          </>
        )}
      </Loaded>
      {removing && (
        <Confirm title={t('Remove {name}', { name: removing.network_id })} confirm={t('Remove network')} onConfirm={(attempt) => remove(removing, attempt)} onClose={() => setRemoving(undefined)}>
          <p>{t('All guests of this network lose what they have not paid for, including any real buyers among them. They can come back, behind everybody who waits.')}</p>
          <p>{t('The network now has {what}.', { what: summaryOf(removing) })}</p>
          <p>{t('Orders stay, and so do baskets that are being paid for.')}</p>
        </Confirm>
      )}
    </Card>
  );
}

function Count({ n, share }: { n: number; share?: number }) {
  return <><strong>{formatNumber(n)}</strong> {share && <small class="muted">{t('of {n}', { n: share })}</small>}</>;
}

const inRoomText = (n: number) => plural('{n} place in the waiting room', '{n} places in the waiting room', n);
const onListText = (n: number) => plural('{n} entry on the waiting list', '{n} entries on the waiting list', n);
const listOf = (parts: (string | false)[]) => parts.filter(Boolean).join(', ');

function summaryOf({ held_places, queued, inside, deferred, waitlisted }: Network, placesShare?: number): string {
  const held = placesShare ? t('{n} of {share} places held', { n: held_places, share: placesShare }) : plural('{n} held place', '{n} held places', held_places);
  const inRoom = queued + inside + deferred;
  return listOf([held_places > 0 && held, inRoom > 0 && inRoomText(inRoom), waitlisted > 0 && onListText(waitlisted)]);
}

function removalText(name: string, { holds, queued, waitlisted, holds_kept }: Api['RemovedNetwork']): string {
  const ended = listOf([holds > 0 && plural('{n} basket', '{n} baskets', holds), queued > 0 && inRoomText(queued), waitlisted > 0 && onListText(waitlisted)]);
  return [
    ended ? t('Removed from {name}: {ended}.', { name, ended }) : t('There was nothing to remove from {name}.', { name }),
    holds_kept > 0 && plural('{n} basket stays, because its purchase is in progress.', '{n} baskets stay, because their purchases are in progress.', holds_kept),
  ].filter(Boolean).join(' ');
}
