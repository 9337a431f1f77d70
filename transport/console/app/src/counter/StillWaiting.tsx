import { useSettled } from '../api/load';
import { overrideQuestions } from '../api/override';
import { Notice } from '../ui';

/** How long a call may take before the clerk is told, in milliseconds. With its retries, a call to a cluster without a quorum takes far longer. */
const SLOW = 2000;

/** Shows `text` once a call is slow, unless the call waits for the clerk's own decision. */
export function StillWaiting({ busy, text }: { busy: boolean; text: string }) {
  const waiting = busy && overrideQuestions.value.length === 0;
  const slow = useSettled(waiting, waiting ? SLOW : 0);
  return waiting && slow ? <Notice tone="warn" urgent>{text}</Notice> : null;
}
