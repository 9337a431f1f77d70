import { client } from '../api/client';
import { Designer } from '../designer/Designer';
import './design.css';

/** The designer needs all the room, so the navigation is hidden. */
export function DesignPage({ chartId }: { chartId: string }) {
  return <div class="design-page"><Designer client={client} chartId={chartId} /></div>;
}
