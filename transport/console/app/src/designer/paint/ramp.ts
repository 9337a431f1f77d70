// Colours and numbers the seats on the map by the order in which "best available" sells them. Rank 0 means that it skips the seat.
import { css, inkOn, parse } from '../../../../../web/static/map/colour.js';
import type { Overlay } from '../editor';
import type { SaleOrder } from './best';
import { eachInView, paintDots } from './dots';

/** From the first seats to the last, in equal shares. It is viridis, whose lightness alone tells the order. */
export const RAMP = [0xfde725, 0xb5de2b, 0x6ece58, 0x35b779, 0x1f9e89, 0x26828e, 0x31688e, 0x3e4989, 0x482878];

const INKS = RAMP.map((colour) => css(inkOn(colour)));

/** The smallest text that is drawn, in CSS pixels. */
const LEGIBLE = 7;

export function rampOverlay({ seats: all, ranks: allRanks, count }: SaleOrder, floor: string): Overlay {
  const isShown = (_: unknown, i: number) => (all[i].section.floor ?? '') === floor;
  const [seats, ranks] = all.every(isShown) ? [all, allRanks] : [all.filter(isShown), allRanks.filter(isShown)];
  const square = seats.filter(({ seat }) => seat.accessible); // as the map draws them
  const stepOf = (rank: number) => Math.floor(((rank - 1) * RAMP.length) / count);
  return (g, view) => {
    // The categories' colours would show between small seats, and be taken for the ramp's.
    Object.assign(g, { fillStyle: view.colour('raised'), globalAlpha: view.seatRadius < LEGIBLE ? 0.7 : 0 });
    g.fillRect(0, 0, g.canvas.width, g.canvas.height);
    g.globalAlpha = 1;
    const unsold = parse(view.colour('line'));
    paintDots(g, view, seats, (i) => (ranks[i] > 0 ? RAMP[stepOf(ranks[i])] : unsold));
    g.fillStyle = css(unsold);
    const half = view.seatRadius + 0.5;
    eachInView(view, square, (x, y) => {
      g.beginPath();
      g.roundRect(x - half, y - half, 2 * half, 2 * half, half / 3);
      g.fill();
    });
    // Going through the ranks by their number of digits sets the font only once for each.
    for (let digits = 1; digits <= String(count).length; digits++) {
      const size = Math.min(1.1 * view.seatRadius, (3.1 * view.seatRadius) / digits);
      if (size < LEGIBLE) break;
      Object.assign(g, { font: `600 ${size}px system-ui, sans-serif`, textAlign: 'center', textBaseline: 'middle' });
      const [from, to] = [10 ** (digits - 1), 10 ** digits];
      eachInView(view, seats, (x, y, i) => {
        if (ranks[i] < from || ranks[i] >= to) return;
        g.fillStyle = INKS[stepOf(ranks[i])];
        g.fillText(String(ranks[i]), x, y + 0.05 * size);
      });
    }
  };
}
