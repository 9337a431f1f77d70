import { Flame, Lasso as LassoIcon, LayoutPanelTop, Minus, MousePointer2, Tag, type LucideIcon } from 'lucide-preact';
import { useRef, useState } from 'preact/hooks';
import type { Api } from '../api/types';
import type { EventTabProps } from '../shell/screens';
import { t } from '../text/t';
import { Button, Card, Loaded } from '../ui';
import { BlockList } from './BlockList';
import { Canvas } from './Canvas';
import type { Places } from './change';
import { BlockDialog, ReleaseDialog } from './dialogs';
import type { Block, House } from './house';
import { Lasso } from './Lasso';
import { useHeat, useHouse, type LiveHouse } from './live';
import { Areas, Panel, type Task } from './Panel';
import { Picker } from './Picker';
import type { Renderer } from './renderer';
import { groupOf, toggled, withSeats, type Selection, type Tool } from './selection';
import './tab.css';

/** The map goes to seats that were selected by name, unless they are more than this. */
const MOST_SHOWN = 2000;

const tools = (): [Tool, string, LucideIcon][] => [
  ['seat', t('Seat'), MousePointer2], ['lasso', t('Lasso'), LassoIcon], ['row', t('Row'), Minus], ['section', t('Section'), LayoutPanelTop], ['category', t('Category'), Tag],
];

/** The Map tab. */
export function LiveMap({ event, onChange }: EventTabProps) {
  const live = useHouse(event, onChange);
  // A selection is of one chart, which may change with the epoch.
  return <Loaded load={live}>{(house) => <Manager key={`${event.event_id} ${event.epoch}`} event={event} house={house} blocks={live.blocks} />}</Loaded>;
}

function Manager({ event, house, blocks }: { event: Api['Event']; house: House; blocks: LiveHouse['blocks'] }) {
  const { chart } = house;
  const map = useRef<Renderer>(undefined);
  const side = useRef<HTMLDivElement>(null);
  const [tool, setTool] = useState<Tool>('seat');
  const [heat, setHeat] = useState(false);
  const [selected, setSelected] = useState<Selection>(new Set());
  const [clicked, setClicked] = useState(-1);
  const [places, setPlaces] = useState<Places>({});
  const [open, setOpen] = useState<{ task: Task; seats: Iterable<number>; block?: Block }>();
  useHeat(house, event.event_id, heat);

  function click(seat: number) {
    const group = groupOf(chart, seat, tool);
    setSelected((before) => toggled(before, group));
    setClicked(group.length === 1 ? seat : -1);
  }
  function pick(seats: number[], add: boolean, from = selected) {
    setSelected(withSeats(from, seats, add));
    setClicked(-1);
    if (add && seats.length <= MOST_SHOWN) map.current?.showSeats(seats);
  }
  function clear() {
    setSelected(new Set());
    setPlaces({});
  }
  function selectBlock(seats: number[]) {
    pick(seats, true, new Set());
    map.current?.host.focus(); // which scrolls the map into sight
  }
  const byGroup = tool !== 'seat' && tool !== 'lasso';
  const dialog = open && {
    event, house, seats: open.seats,
    onClose: () => setOpen(undefined),
    onDone() {
      setOpen(undefined);
      if (!open.block) clear();
      blocks.reload();
    },
  };
  return (
    <div class="stack">
      <div class="map-tab">
        <div class="map-main">
          <div class="map-tools">
            {chart.n > 0 && (
              <div role="group" aria-label={t('Select by')}>
                {tools().map(([one, label, icon]) => <Button key={one} icon={icon} aria-pressed={one === tool} onClick={() => setTool(one)}><span>{label}</span></Button>)}
              </div>
            )}
            <Button icon={Flame} aria-pressed={heat} title={t('Shows which seats buyers look at and compete for')} onClick={() => setHeat(!heat)}><span>{t('Heat')}</span></Button>
          </div>
          <Canvas {...{ house, selected, heat }} timeZone={event.timezone ?? 'UTC'} rendererRef={map} greedy={tool === 'lasso' || matchMedia('(pointer: fine)').matches}
            onSeat={click} onAfar={(seat) => byGroup && (click(seat), true)} onArea={(area) => side.current?.querySelector<HTMLElement>(`[data-area="${area}"] input`)?.focus()}>
            <Lasso rendererRef={map} always={tool === 'lasso'} onSeat={click} onOutline={(seats, add) => setSelected((before) => withSeats(before, seats, add))} />
          </Canvas>
        </div>
        <div ref={side} class="map-side">
          <Panel {...{ event, house, selected, places }} seat={selected.size === 1 ? [...selected][0] : selected.has(clicked) ? clicked : undefined} onClear={clear} onTask={(task) => setOpen({ task, seats: selected })} />
          {chart.areas.length > 0 && <Areas house={house} places={places} onChange={setPlaces} />}
          {chart.n > 0 && <Card title={t('Select by name')}><Picker chart={chart} onPick={pick} /></Card>}
        </div>
      </div>
      <BlockList house={house} load={blocks} timeZone={event.timezone} onSelect={selectBlock} onRelease={(block, seats) => setOpen({ task: 'unblock', seats, block })} />
      {dialog && (open.task === 'unblock' ? <ReleaseDialog {...dialog} block={open.block} /> : <BlockDialog {...dialog} places={places} allot={open.task === 'allot'} />)}
    </div>
  );
}
