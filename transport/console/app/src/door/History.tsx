// This phone's scans: the last ones, and those that the server rejected after the guest had passed.
import { Undo2 } from 'lucide-preact';
import { formatTime } from '../text/format';
import { plural, t } from '../text/t';
import { Badge, Button, Card } from '../ui';
import { isPending, type Scan } from './model';
import { changeScan, scans } from './queue';
import type { Station } from './station';
import { placeText, refusalWords } from './words';

const RECENT = 8;

const scansOf = (station: Station) => scans.value.filter(({ eventId, stray }) => eventId === station.eventId && !stray).reverse();

function Who({ scan, station }: { scan: Scan; station: Station }) {
  // The comparison is always true. Reading `version` subscribes this component to changes of the ticket list.
  const [kit, listed] = [station.kit.value, station.version.value >= 0 && station.list.find(scan.ticketId)];
  const guest = typeof listed === 'object' ? listed : undefined;
  const time = formatTime(scan.at, kit.event.timezone);
  return (
    <>
      <strong>{placeText(guest?.place ?? scan.place, kit) || t('Ticket')}</strong>
      <small class="muted">{[scan.exit ? t('Out at {time}', { time }) : t('In at {time}', { time }), guest?.name].filter(Boolean).join(' · ')}</small>
    </>
  );
}

export function Conflicts({ station }: { station: Station }) {
  const open = scansOf(station).filter(({ conflict, conflictSeen, undo }) => conflict && !conflictSeen && !undo);
  if (open.length === 0) return null;
  const dismiss = () => open.forEach(({ key }) => changeScan(key, { conflictSeen: true }));
  return (
    <div class="door-conflicts">
      <Card title={plural('{n} conflict', '{n} conflicts', open.length)} actions={<Button onClick={dismiss}>{t('Dismiss')}</Button>}>
        <p>{t('These guests passed while the phone was offline. The server has rejected their tickets since.')}</p>
        <ul class="door-rows">
          {open.map((scan) => {
            const { word, detail } = refusalWords(scan.conflict!, station.kit.value);
            return <li key={scan.key}><div><Who scan={scan} station={station} /><span>{word}: {detail}</span></div></li>;
          })}
        </ul>
      </Card>
    </div>
  );
}

export function LastScans({ station, onUndo }: { station: Station; onUndo: (key: string) => void }) {
  const recent = scansOf(station).slice(0, RECENT);
  if (recent.length === 0) return null;
  return (
    <Card title={t('Last scans')}>
      <ul class="door-rows">
        {recent.map((scan) => (
          <li key={scan.key}>
            <div><Who scan={scan} station={station} />{isPending(scan) && <small class="door-unsent">{t('Not sent yet')}</small>}</div>
            {scan.undo && <Badge>{t('Undone')}</Badge>}
            {!scan.undo && (scan.conflict ? <Badge tone="bad">{t('Conflict')}</Badge> : <Button icon={Undo2} onClick={() => onUndo(scan.key)}>{t('Undo')}</Button>)}
          </li>
        ))}
      </ul>
    </Card>
  );
}
