import { BreakStep } from './BreakStep';
import { CheckStep } from './CheckStep';
import { state, unreachable } from './feed';
import { RushStep } from './RushStep';

/** The engine panel: what Usher guarantees, and three steps that put it to the test. */
export function Panel() {
  const now = state.value;
  return (
    <>
      <div class="engine-intro">
        <h2>No seat is sold twice. No sale is lost.</h2>
        <p>Usher runs on three nodes here, and any one may fail.</p>
      </div>
      {!now && unreachable.value && <p class="engine-notice info" role="status">The three nodes are starting…</p>}
      {now && unreachable.value && <p class="engine-notice warn" role="alert">The demo does not respond. Is it still running? These figures are its last.</p>}
      {now && <><RushStep state={now} /><BreakStep state={now} /><CheckStep state={now} /></>}
    </>
  );
}
