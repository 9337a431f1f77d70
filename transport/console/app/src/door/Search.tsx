import { UserSearch } from 'lucide-preact';
import { useMemo } from 'preact/hooks';
import { call } from '../api/client';
import { useLoad, useSettled } from '../api/load';
import { t } from '../text/t';
import { Button, Empty, Loading } from '../ui';
import { partyOf, type Found } from './list';
import { connected } from './queue';
import type { Station } from './station';
import { passageText, placeText, typeText } from './words';

const MAX_RESULTS = 30;

async function searchServer(station: Station, name: string, signal: AbortSignal): Promise<Found[]> {
  const { items } = await call('GET', '/v1/events/{event_id}/door-list', { path: { event_id: station.eventId }, query: { name, limit: MAX_RESULTS }, signal });
  return items.map(partyOf).flatMap((party) => party.guests.map((guest) => ({ party, guest })));
}

/** Searches the phone's copy of the ticket list. Until that copy is complete, it also searches the server by name. */
export function Search({ station, query, exit, onChoose }: { station: Station; query: string; exit: boolean; onChoose: (ticketId: string) => void }) {
  const kit = station.kit.value;
  const [version, complete] = [station.version.value, Boolean(kit.soldAfter) && station.list.isRead];
  const listed = useMemo(() => station.list.search(query, MAX_RESULTS), [station, query, version]); // eslint-disable-line react-hooks/exhaustive-deps -- the list changes in place
  const asked = useSettled(query);
  const needsServer = !complete && connected.value;
  const remote = useLoad(async (signal) => (needsServer ? searchServer(station, asked, signal) : []), [asked, needsServer]);
  const others = asked === query ? (remote.value ?? []) : [];
  const found = [...listed, ...others.filter(({ guest }) => !station.list.find(guest.id))].slice(0, MAX_RESULTS);

  if (found.length === 0 && needsServer && (remote.loading || asked !== query)) return <Loading />;
  if (found.length === 0) {
    return (
      <Empty icon={UserSearch} title={t('Nobody found')}>
        {complete ? t('Try the buyer’s name, the order code or the seat.') : t('This phone does not have the whole list yet. Type a whole name.')}
      </Empty>
    );
  }
  return (
    <>
      <ul class="door-rows" aria-label={t('Guests')}>
        {found.map(({ party, guest }) => {
          const last = station.lastPassage(guest);
          const buyer = party.buyer !== guest.name && party.buyer && t('bought by {name}', { name: party.buyer });
          return (
            <li key={guest.id}>
              <div>
                <strong>{guest.name ?? t('No name')}</strong>
                <span>{[placeText(guest.place, kit), typeText(guest.place, kit)].filter(Boolean).join(' · ')}</span>
                <small class="muted">{[party.code, buyer].filter(Boolean).join(' · ')}</small>
                {last && <small class="door-passage" data-exit={last.exit}>{passageText(last, kit)}</small>}
              </div>
              <Button kind={exit === Boolean(last && !last.exit) ? 'primary' : 'plain'} onClick={() => onChoose(guest.id)}>{exit ? t('Check out') : t('Check in')}</Button>
            </li>
          );
        })}
      </ul>
      {found.length === MAX_RESULTS && <p class="muted">{t('These are the first {n} tickets. Type more to narrow them down.', { n: MAX_RESULTS })}</p>}
    </>
  );
}
