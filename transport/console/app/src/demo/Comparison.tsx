import { count, milliseconds, seconds } from './numbers';
import type { Rush } from './state';

/** The latest rush that sold out with a waiting room, and the latest without. */
export function Comparison({ rush, earlier }: { rush: Rush | null; earlier: Rush[] }) {
  const soldOut = rush?.phase === 'sold_out' ? [rush, ...earlier] : earlier;
  const rows = [true, false].flatMap((gated) => soldOut.find(({ waiting_room }) => waiting_room === gated) ?? []);
  return (
    <table class="engine-comparison" aria-label="Rushes compared">
      <thead>
        <tr><th scope="col">Waiting room</th><th scope="col">People</th><th scope="col">Sold out</th><th scope="col">Refused</th><th scope="col">p99</th></tr>
      </thead>
      <tbody>
        {rows.map((row) => (
          <tr key={row.waiting_room}>
            <th scope="row">{row.waiting_room ? 'With' : 'Without'}</th>
            <td>{count(row.people)}</td>
            <td>{seconds(row.seconds)}</td>
            <td>{count(row.claims_refused)}</td>
            <td>{milliseconds(row.p99_ms)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
