// The screen that checks tickets in and out, by camera, hand scanner or search. The `Station` holds the phone's ticket list, and
// its `kit` the event's other offline data.
import { LogIn, LogOut, Settings2, Volume2, VolumeOff } from 'lucide-preact';
import { useCallback, useEffect, useRef, useState } from 'preact/hooks';
import { Link } from 'wouter-preact';
import { useLoad } from '../api/load';
import { eventName, eventStart } from '../text/format';
import { t } from '../text/t';
import { Button, explain, Loaded, Notice, Page, SearchField, toast, useTitle } from '../ui';
import { decide } from './decide';
import { allowSound, announce, soundOn, switchSound } from './feedback';
import { useHandScanner } from './handScanner';
import { Conflicts, LastScans } from './History';
import type { Verdict } from './model';
import { undoScan } from './queue';
import { Result } from './Result';
import { Search } from './Search';
import { Station } from './station';
import { Counts, Status } from './Status';
import { setting } from './storage';
import { Viewfinder } from './Viewfinder';
import { dayWarning, verdictWords } from './words';

export function Scanner({ eventId }: { eventId: string }) {
  const load = useLoad((signal) => Station.open(eventId, signal), [eventId]);
  return load.value ? <OpenScanner station={load.value} /> : <Page title={t('Door')}><Loaded load={load}>{() => null}</Loaded></Page>;
}

function OpenScanner({ station }: { station: Station }) {
  const kit = station.kit.value;
  const [door] = useState(() => setting('name'));
  const [exit, setExit] = useState(false);
  const [query, setQuery] = useState('');
  const [shown, setShown] = useState<{ verdict: Verdict; number: number }>();
  const line = useRef(Promise.resolve());
  const close = useCallback(() => setShown(undefined), []);
  useTitle(t('Door: {event}', { event: eventName(kit.event) }));

  useEffect(() => {
    const stop = new AbortController();
    for (const type of ['click', 'keyup']) addEventListener(type, allowSound, { signal: stop.signal });
    allowSound();
    void station.run(stop.signal);
    return () => stop.abort();
  }, [station]);

  /** Scans are decided in turn, so that two copies of a ticket cannot both pass. */
  function scan(text: string) {
    line.current = line.current.then(async () => {
      const verdict = await decide(station, text.trim(), { door, exit }).catch((error: unknown): Verdict => ({ refusal: { why: 'error', detail: explain(error) } }));
      setShown((before) => ({ verdict, number: (before?.number ?? 0) + 1 }));
      announce(verdictWords(verdict, station.kit.value).signal);
    });
  }
  useHandScanner(scan);

  async function undo(key: string) {
    close();
    await undoScan(key);
    toast(t('The scan is undone.'));
    station.refreshSoon();
  }

  const searching = query.trim() !== '';
  return (
    <div class="door">
      <div class="door-head">
        <div>
          <h1>{eventName(kit.event)}</h1>
          <p class="muted">{[door, eventStart(kit.event)].filter(Boolean).join(' · ')}</p>
        </div>
        <Button kind="quiet" icon={soundOn.value ? Volume2 : VolumeOff} aria-label={soundOn.value ? t('Turn sound off') : t('Turn sound on')} onClick={switchSound} />
        <Link href="/door" className="button quiet" aria-label={t('Change event or door')}><Settings2 size={16} aria-hidden /></Link>
      </div>
      <div class="door-column">
        {kit.cancelled && <Notice tone="bad">{t('This event is cancelled. No ticket admits to it.')}</Notice>}
        {!kit.cancelled && dayWarning(kit) && <Notice tone="warn">{dayWarning(kit)} <Link href="/door">{t('Choose another event')}</Link></Notice>}
        <div class="door-way" role="group" aria-label={t('Direction')}>
          <Button icon={LogIn} aria-pressed={!exit} onClick={() => setExit(false)}>{t('Entry')}</Button>
          <Button icon={LogOut} aria-pressed={exit} onClick={() => setExit(true)}>{t('Exit')}</Button>
        </div>
        <SearchField label={t('Name, seat or order code')} value={query} onChange={setQuery} />
        <Viewfinder paused={searching} onCode={scan} />
        {searching && <Search station={station} query={query.trim()} exit={exit} onChoose={scan} />}
      </div>
      <div class="door-column">
        <Status station={station} />
        <Conflicts station={station} />
        <Counts station={station} />
        <LastScans station={station} onUndo={undo} />
      </div>
      {shown && <Result key={shown.number} verdict={shown.verdict} kit={kit} onUndo={undo} onClose={close} />}
    </div>
  );
}
