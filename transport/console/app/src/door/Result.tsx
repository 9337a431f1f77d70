import { CircleCheck, CircleX, LogOut, TriangleAlert, Undo2, WifiOff } from 'lucide-preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { t } from '../text/t';
import { Button, useId } from '../ui';
import type { Verdict } from './model';
import type { Kit } from './storage';
import { dayWarning, placeText, typeText, verdictWords } from './words';

/** How long a green result stays, milliseconds. If it stayed longer, it could pass for that of the next guest. */
const SHOWN = 4000;

interface Props {
  verdict: Verdict;
  kit: Kit;
  onUndo: (key: string) => void;
  onClose: () => void;
}

/** The result of a scan, on the whole screen. Scanning goes on behind it. */
export function Result({ verdict, kit, onUndo, onClose }: Props) {
  const dialog = useRef<HTMLDialogElement>(null);
  const id = useId();
  const [held, setHeld] = useState(false);
  const { guest, scan, offline } = verdict;
  const { signal, word, detail } = verdictWords(verdict, kit);
  const Icon = { go: scan?.exit ? LogOut : CircleCheck, wait: TriangleAlert, stop: CircleX }[signal];
  const warning = (scan ? !scan.exit : verdict.refusal?.why === 'foreign') && dayWarning(kit);
  const type = guest && typeText(guest.place, kit);

  useLayoutEffect(() => {
    const element = dialog.current!;
    element.showModal();
    return () => element.close();
  }, []);
  // A layout effect ends with its component. The timer of useEffect would outlive it by a frame, and could close the next result.
  useLayoutEffect(() => {
    const timer = signal === 'go' && !held ? setTimeout(onClose, SHOWN) : undefined;
    return () => clearTimeout(timer);
  }, [signal, held, onClose]);

  return (
    <dialog
      ref={dialog} class="door-result" data-signal={signal} aria-labelledby={id} aria-describedby={`${id}-about`}
      onCancel={onClose} onPointerDown={() => setHeld(true)} onKeyDown={(event) => event.key === 'Tab' && !event.defaultPrevented && setHeld(true)}
    >
      <Icon class="door-result-icon" aria-hidden />
      <h2 id={id}>{word}</h2>
      <div id={`${id}-about`} class="door-result-about">
        {guest && <p class="door-result-place">{placeText(guest.place, kit)}</p>}
        {type && <p class="door-result-type">{type}</p>}
        {guest?.name && <p class="door-result-name">{guest.name}</p>}
        {detail && <p>{detail}</p>}
        {offline && <small><WifiOff size={16} aria-hidden /> {t('Checked on this phone only')}</small>}
      </div>
      {warning && <strong class="door-result-warning" role="alert">{warning}</strong>}
      <div class="door-result-actions">
        {scan && <Button icon={Undo2} onClick={() => onUndo(scan.key)}>{t('Undo')}</Button>}
        <Button autofocus onClick={onClose}>{t('Next')}</Button>
      </div>
    </dialog>
  );
}
