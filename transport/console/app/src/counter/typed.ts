// Parses the seat names that staff type, such as "A3" or "Balcony F 1-4".
import type { Chart } from '../../../../web/static/event/chart.js';

export type Typed = { seatIds: string[] } | { unknown: string } | { ambiguous: string; sections: string[] };

const plain = (text: string) => text.normalize('NFKC').toLowerCase().replace(/[\s.,_/-]/g, '');

/** Returns the seats that one name can mean: an id, or a row and a number with or without the section before them. */
function seatsNamed(chart: Chart, name: string): number[] {
  if (chart.indexOf(name) >= 0) return [chart.indexOf(name)];
  const words = name.split(/[\s._/-]+/);
  // Spaces are ignored, except that the last word must hold the whole seat number: "1 12" must not match row 11, seat 2.
  const number = words.length > 1 ? plain(words.at(-1)!) : undefined;
  const wanted = plain(name);
  const found: number[] = [];
  for (const row of chart.rows) {
    const section = chart.sections[row.section];
    const start = ['', section.name, section.title].map((prefix) => plain(prefix + row.name)).filter((prefix) => wanted.startsWith(prefix));
    for (let seat = row.first; start.length > 0 && seat < row.first + row.count; seat++) {
      const own = plain(chart.numbers[seat]);
      if (start.some((prefix) => prefix + own === wanted) && (number === undefined || number.endsWith(own) && !/\d$/.test(number.slice(0, -own.length)))) found.push(seat);
    }
  }
  return found;
}

/** Returns the seats of a row from one to that with a number, in the order of the chart. */
function range(chart: Chart, from: number, lastNumber: string): number[] {
  const { first, count } = chart.rows[chart.row[from]];
  const row = Array.from({ length: count }, (_, i) => first + i);
  const to = row.find((seat) => plain(chart.numbers[seat]) === plain(lastNumber));
  return to === undefined ? [] : row.filter((seat) => seat >= Math.min(from, to) && seat <= Math.max(from, to));
}

/** Returns each reading of a part, as a seat or else as a range. */
function readings(chart: Chart, part: string): number[][] {
  const single = seatsNamed(chart, part).map((seat) => [seat]);
  const [, from, to] = /^(.+?)\s*(?:-|–|\.\.)\s*(\w+)$/.exec(part) ?? [];
  return single.length > 0 || !from ? single : seatsNamed(chart, from).map((seat) => range(chart, seat, to)).filter((seats) => seats.length > 0);
}

/** Reads a list such as "A3, Balcony F 1-4". Parts that have no spaces themselves need no commas. */
export function readSeats(chart: Chart, text: string): Typed {
  const parts = text.split(/[,;]/).map((part) => part.trim()).filter(Boolean).flatMap((part) => {
    const words = part.split(/\s+/);
    return readings(chart, part).length === 0 && words.every((word) => readings(chart, word).length > 0) ? words : [part];
  });
  const seatIds: string[] = [];
  for (const part of parts) {
    const found = readings(chart, part);
    if (found.length === 0) return { unknown: part };
    if (found.length > 1) return { ambiguous: part, sections: [...new Set(found.map(([seat]) => chart.sections[chart.section[seat]].name))] };
    seatIds.push(...found[0].map((seat) => chart.ids[seat]));
  }
  return { seatIds };
}
