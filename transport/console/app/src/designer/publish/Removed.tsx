// Shows on the designer's map where seats and areas were that the design no longer has.
import { batch } from '@preact/signals';
import { X } from 'lucide-preact';
import { useMemo } from 'preact/hooks';
import { grown } from '../../../../../web/static/event/box.js';
import { SEAT_PITCH } from '../../../../../web/static/event/units.js';
import type { Api } from '../../api/types';
import { plural, t } from '../../text/t';
import { Button } from '../../ui/Button';
import { Notice } from '../../ui/display';
import { useEditor, useOverlay, type Editor, type Overlay } from '../editor';
import { boxAround } from '../geometry/plane';
import { toChart } from '../model/chart';
import type { Design } from '../model/design';
import { pick } from '../model/selection';
import { placesOf, unitBeside, type Place } from './places';
import { restore } from './restore';

export interface Gone {
  version: Api['Chart'];
  /** In the design's units, and on its floors. */
  places: readonly Place[];
}

/** Selects the places that the design has, and brings them into view. If it lacks some, it shows those instead, and returns them. */
export function showPlaces(editor: Editor, ids: readonly string[], version: Api['Chart']): Gone | undefined {
  const design = editor.design.peek();
  const [present, unit] = [placesOf(toChart(design)), unitBeside(design.unit, version)];
  const places = ids.flatMap((id) => (present.has(id) ? [] : (placesOf(version).get(id) ?? []))).map((place) => ({ ...place, x: place.x * unit, y: place.y * unit, floor: floorIn(design, place.floor) }));
  editor.tool.value = undefined;
  if (places.length === 0) return void editor.reveal(ids);
  const [{ floor }] = places;
  batch(() => {
    editor.select([]);
    editor.floor.value = floor;
  });
  editor.revealedBox.value = grown(boxAround(places.filter((place) => place.floor === floor)), 3 * SEAT_PITCH);
  return { version, places };
}

const floorIn = ({ floors }: Design, floor: string) => (floors.includes(floor) ? floor : floors[0]);

export function putBack(editor: Editor, version: Api['Chart'], ids: readonly string[]): void {
  batch(() => {
    editor.edit(t('Put back'), (design) => restore(design, version, ids));
    editor.reveal(ids);
    editor.status.value = t('They are back, with their ids.');
  });
}

/** The smallest half-width of a cross, CSS pixels. */
const LEAST_CROSS = 2.5;

/** Returns the places that a design lacks. An undo can bring some back while they are marked. */
function stillGone(design: Design, places: readonly Place[]): Place[] {
  const { seats, areas } = pick(design, new Set(places.map(({ id }) => id)));
  const back = new Set([...seats.map(({ seat_id }) => seat_id), ...areas.map(({ area_id }) => area_id)]);
  return places.filter(({ id }) => !back.has(id));
}

export function Removed({ gone, onClose }: { gone: Gone; onClose: () => void }) {
  const editor = useEditor();
  const [design, floor] = [editor.design.value, editor.floor.value];
  const places = useMemo(() => stillGone(design, gone.places), [design, gone]);
  useOverlay(useMemo<Overlay>(() => (g, view) => {
    const r = Math.max(LEAST_CROSS, 0.7 * view.seatRadius);
    const { left, top, right, bottom } = view.visible();
    g.beginPath();
    for (const place of places) {
      if (place.floor !== floor || place.x < left || place.x > right || place.y < top || place.y > bottom) continue;
      const { x, y } = view.toScreen(place);
      for (const side of [-r, r]) {
        g.moveTo(x - side, y - r);
        g.lineTo(x + side, y + r);
      }
    }
    Object.assign(g, { strokeStyle: view.colour('bad'), lineWidth: Math.max(1.5, r / 2.5), lineCap: 'round' }).stroke();
  }, [places, floor]));

  function restored() {
    putBack(editor, gone.version, places.map(({ id }) => id));
    onClose();
  }
  if (places.length === 0) return null;
  return (
    <Notice action={<div class="row"><Button onClick={restored}>{t('Put them back')}</Button><Button kind="quiet" icon={X} aria-label={t('Dismiss')} onClick={onClose} /></div>}>
      {plural('A red cross marks where the removed seat or area was.', 'Red crosses mark where {n} removed seats or areas were.', places.length)}
    </Notice>
  );
}
