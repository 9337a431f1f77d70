import { CloudDownload, Wifi, WifiOff } from 'lucide-preact';
import { formatNumber, formatTime } from '../text/format';
import { plural, t } from '../text/t';
import { isPending } from './model';
import { filesKept } from './offline';
import { connected, scans } from './queue';
import type { Station } from './station';

export function Counts({ station }: { station: Station }) {
  const { inside, came, tickets } = station.counts();
  const figures: [string, number][] = [[t('Inside'), inside], [t('Have come'), came], [t('Tickets'), tickets]];
  return (
    <dl class="door-counts">
      {figures.map(([label, n]) => <div key={label}><dt>{label}</dt><dd>{formatNumber(n)}</dd></div>)}
    </dl>
  );
}

function readiness(station: Station): string {
  const { listedAt, event } = station.kit.value;
  if (!connected.value) return listedAt ? t('Offline, with the list of {time}', { time: formatTime(listedAt, event.timezone) }) : t('Offline, without the whole list: cancelled tickets may pass');
  if (!listedAt) return t('Online, downloading the list');
  return filesKept.value && !station.volatile.value ? t('Online, and ready to work offline') : t('Online. Do not reload this page while offline');
}

/** Whether the phone is online, whether it could do without, and what it has yet to send. */
export function Status({ station }: { station: Station }) {
  const unsent = scans.value.filter((scan) => isPending(scan) && !scan.stray).length;
  const Icon = !connected.value ? WifiOff : station.kit.value.listedAt ? Wifi : CloudDownload;
  return (
    <p class={`door-status ${connected.value ? 'muted' : 'tone-warn'}`} role="status">
      <Icon size={16} aria-hidden />
      <span>{readiness(station)}</span>
      {unsent > 0 && <strong>{plural('{n} scan to send', '{n} scans to send', unsent)}</strong>}
    </p>
  );
}
