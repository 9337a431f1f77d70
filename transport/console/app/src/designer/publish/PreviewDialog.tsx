import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { t } from '../../text/t';
import { Dialog } from '../../ui/Dialog';
import { toChart } from '../model/chart';
import type { Design } from '../model/design';
import { showPreview, type Chosen } from './preview';
import './preview.css';

/** The screen of a small phone, CSS pixels. */
const PHONE = { width: 375, height: 667 };
const MOST_CHOSEN = 20;

export function PreviewDialog({ design, onClose }: { design: Design; onClose: () => void }) {
  const chart = useMemo(() => toChart(design), [design]);
  const room = useRef<HTMLDivElement>(null);
  const screen = useRef<HTMLDivElement>(null);
  const [scale, setScale] = useState(1);
  const [chosen, setChosen] = useState<Chosen[]>([]);

  useLayoutEffect(() => {
    const observer = new ResizeObserver(([{ contentRect: { width, height } }]) => setScale(Math.min(1, width / PHONE.width, height / PHONE.height)));
    observer.observe(room.current!);
    return () => observer.disconnect();
  }, []);
  useLayoutEffect(() => {
    const stop = new AbortController();
    const host = screen.current!.appendChild(document.createElement('div')); // an element gets only one shadow root
    showPreview(host, chart, setChosen, stop.signal);
    return () => {
      stop.abort();
      host.remove();
    };
  }, [chart]);

  return (
    <Dialog title={t('Preview as a buyer')} onClose={onClose}>
      <div ref={room} class="preview-room">
        <div class="preview-phone" style={{ width: `${PHONE.width}px`, height: `${PHONE.height}px`, scale: String(scale) }}>
          <div ref={screen} class="preview-map" />
          <div class="preview-basket" role="log" aria-label={t('Chosen seats')} tabIndex={0}>
            {chosen.length === 0 && <p class="muted">{t('Tap a seat to see what buyers read. An event adds its prices.')}</p>}
            {chosen.slice(0, MOST_CHOSEN).map(({ label, facts }) => <p key={label}><strong>{label}</strong> <small>{facts}</small></p>)}
          </div>
        </div>
      </div>
    </Dialog>
  );
}
