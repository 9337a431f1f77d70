import { Play } from 'lucide-preact';
import { Comparison } from './Comparison';
import { Control, useControls } from './controls';
import { Load } from './Load';
import { count, seconds } from './numbers';
import { addressOf, openEvent, showsEvent } from './page';
import { isRunning, type PanelState, type Rush } from './state';
import { Step } from './Step';

export function RushStep({ state }: { state: PanelState }) {
  const { rush, seats, event_id } = state;
  const controls = useControls((next) => openEvent(next.event_id));
  const compares = !isRunning(rush) && Boolean(state.earlier?.length);
  const wasGated = rush?.waiting_room ?? true;
  const actions = (
    <>
      <Control of={controls} path="reset" kind="link">Reset</Control>
      <Control of={controls} path={rushPath(wasGated)} kind={isRunning(rush) ? 'plain' : 'primary'}><Play size={14} aria-hidden /> {rush ? 'Start again' : 'Start the rush'}</Control>
    </>
  );
  return (
    <Step number={1} title="Start a rush" controls={controls} actions={actions}>
      <p class="engine-story">
        <Story rush={rush} /> {!isRunning(rush) && <Control of={controls} path={rushPath(!wasGated)} kind="link">Try it {wasGated ? 'without' : 'with'} the waiting room</Control>}
      </p>
      <p class="engine-unseen" role="status">{rush && SPOKEN[rush.phase]}</p>
      {rush && rush.people < rush.full_crowd && <p class="engine-notice warn">This machine is busy, so the crowd is below {count(rush.full_crowd)}.</p>}
      {!showsEvent(event_id) && <p class="engine-notice info">These figures are of another event. <a href={addressOf(event_id)}>{rush ? 'Go to the rush' : 'Go to it'}</a></p>}
      {compares ? <Comparison rush={rush} earlier={state.earlier!} /> : <Sold {...seats} />}
      <Load rush={rush} />
    </Step>
  );
}

const rushPath = (waitingRoom: boolean) => (waitingRoom ? 'rush' : 'rush?waiting_room=false');

/** The story changes twice a second, so screen readers hear only these. */
const SPOKEN: Record<Rush['phase'], string> = { lobby: 'The crowd is arriving.', selling: 'The sale is open.', sold_out: 'All seats are sold.', failed: 'The rush has ended early.' };

function Story({ rush }: { rush: Rush | null }) {
  if (!rush) return <>A crowd several times the size of the venue fights for its seats.</>;
  const people = <b>{count(rush.people)} people</b>;
  const opening = <b>{Math.max(0, Math.ceil(-rush.seconds))}&nbsp;s</b>;
  const time = <b>{count(rush.seconds)}&nbsp;s</b>;
  switch (rush.phase) {
    case 'lobby':
      return rush.waiting_room ? <>{people} enter the lobby. Join them: in {opening}, a fair draw gives everyone a place in line.</> : <>{people} wait at the doors, with no waiting room. The sale opens in {opening}.</>;
    case 'selling':
      if (rush.paused) return <>{people} have come, but staff have stopped the waiting room. Nobody is let in until they open it again.</>;
      return <>{people} {rush.waiting_room ? 'are let in turn by turn' : 'claim seats all at once'}. On sale for {time}. Each seat goes to one claim, and the others are refused.</>;
    case 'sold_out':
      return <><b>Sold out in {seconds(rush.seconds)}</b> to a crowd of {count(rush.people)}.</>;
    case 'failed':
      return <><b>The rush has ended early:</b> {rush.problem}.</>;
  }
}

function Sold({ total, sold, held }: PanelState['seats']) {
  const width = (seats: number) => ({ width: `${(100 * seats) / Math.max(1, total)}%` });
  return (
    <p class="engine-sold">
      <span class="engine-meter" aria-hidden><i style={width(sold)} /><i style={width(held)} /></span>
      <span><b>{count(sold)}</b> of {count(total)} seats sold</span>
    </p>
  );
}
