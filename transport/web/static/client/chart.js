/**
 * A row of a chart in compact form (`?format=compact`), which makes a stadium's chart ten times smaller. Values that all seats of a row
 * share are stored once. Coordinates are integers in hundredths; each is stored as its difference from the position that the two seats
 * before it predict.
 *
 * @typedef {object} CompactRow
 * @property {string} name
 * @property {'table'|'booth'|'box'} [kind]  what buyers call it instead of a row
 * @property {boolean} [whole]              its seats are sold only together
 * @property {string} [view]                the URL of an image of the view from its seats
 * @property {number} n                     seats
 * @property {number|string[]} numbers      the first seat's number if the numbers count up by one, else all numbers
 * @property {string|string[]} ids          the part of each seat_id before the number, or all seat_ids
 * @property {number|number[]} category     index in the chart's categories: one for the row, or one per seat
 * @property {Record<string, number>} [marked]  by index in the row, the sum of: accessible 1, companion 2, restricted view 4
 * @property {number[]} [x]
 * @property {number[]} [y]
 * @property {Record<string, string>} [views]   by index in the row, the views of seats that have their own
 */

const MARKS = ['accessible', 'companion', 'restricted_view'];

/** Returns a compact chart in Usher's full format. A chart that is already in the full format is returned unchanged. @param {any} chart @returns {any} */
export function expandChart(chart) {
  const rowOf = (/** @type {any} */ row) => {
    const { name, kind, whole, view } = row;
    return row.seats ? row : { name, ...(kind && { kind }), ...(whole && { whole }), ...(view && { view }), seats: seatsOf(row, chart.categories) };
  };
  const sections = chart?.sections?.map((/** @type {any} */ section) => ({ ...section, rows: section.rows?.map(rowOf) }));
  return sections ? { ...chart, sections } : chart;
}

/** @param {CompactRow} row @param {{name: string}[]} categories */
function seatsOf({ n, numbers, ids, category, marked = {}, x, y, views }, categories) {
  const [xs, ys] = [x && straighten(x), y && straighten(y)];
  const seats = new Array(n);
  for (let i = 0; i < n; i++) {
    const number = Array.isArray(numbers) ? numbers[i] : String(numbers + i);
    /** @type {Record<string, any>} */
    const seat = { seat_id: Array.isArray(ids) ? ids[i] : ids + number, number, category: categories[Array.isArray(category) ? category[i] : category].name };
    if (xs) seat.x = xs[i];
    if (ys) seat.y = ys[i];
    if (marked[i]) MARKS.forEach((name, bit) => marked[i] & (1 << bit) && (seat[name] = true));
    if (views?.[i]) seat.view = views[i];
    seats[i] = seat;
  }
  return seats;
}

/** Turns the differences of a compact row into coordinates. @param {number[]} bends @returns {number[]} */
function straighten(bends) {
  let at = 0;
  let step = 0;
  return bends.map((bend, i) => {
    const next = at + step + bend;
    if (i > 0) step = next - at;
    at = next;
    return at / 100;
  });
}
