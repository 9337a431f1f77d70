// Finds the lines that rows form with those beside them, and orders them from front to back. Rows need not be parallel, or share a
// centre: wings at an angle to the middle block continue its rows.
import { SEAT_PITCH } from '../../../../../web/static/event/units.js';
import { boxAround, distance, type Box } from '../geometry/plane';
import type { Point, Row, Seat, Section } from '../model/design';
import { groupBy } from '../model/group';
import { least } from '../model/least';
import { behind, direction, dot, LEVEL, rightOf, ROW_REACH, type Faced } from './facing';
import { cluster, Groups } from './groups';

export interface Part {
  section: Section;
  row: Row;
}

/** Rows side by side. */
export interface Line {
  parts: Part[];
  /** From left to right. */
  seats: readonly Seat[];
}

/** A row, together with any shorter rows that stand in its gaps, such as a wheelchair place. */
export type Run = Line & Faced;

/** How far a row may lie before or behind the one that it continues. Of two rows within this distance, the better aligned one wins. */
const OFFSET = 0.8 * SEAT_PITCH;
/** The cosine of the sharpest angle between a row and its continuation. */
const SHARPEST = Math.cos((75 * Math.PI) / 180);

/** Returns where a point lies along a path of at least two seats, counted in seats, and how far behind it. */
function locate(seats: readonly Point[], point: Point): { at: number; depth: number } {
  let [found, nearest] = [0, Infinity];
  for (let i = 0; i + 1 < seats.length; i++) {
    const [dx, dy, px, py] = [seats[i + 1].x - seats[i].x, seats[i + 1].y - seats[i].y, point.x - seats[i].x, point.y - seats[i].y];
    const share = Math.max(0, Math.min(1, (px * dx + py * dy) / (dx * dx + dy * dy || 1)));
    const away = (px - share * dx) ** 2 + (py - share * dy) ** 2;
    if (away < nearest) [found, nearest] = [i, away];
  }
  const [a, b] = [seats[found], seats[found + 1]];
  const right = direction(a, b);
  return { at: found + rightOf(right, a, point) / (distance(a, b) || 1), depth: behind(right, a, point) };
}

const isNear = (a: Box, b: Box) => a.left - ROW_REACH < b.right && b.left - ROW_REACH < a.right && a.top - ROW_REACH < b.bottom && b.top - ROW_REACH < a.bottom;

/** Calls `found` for each run that lies alongside a longer one, with how far it is behind that. */
function eachAlongside(runs: readonly Run[], found: (long: Run, short: Run, depth: number) => void): void {
  const sorted = runs.toSorted((a, b) => b.seats.length - a.seats.length);
  const boxes = sorted.map(({ seats }) => boxAround(seats));
  for (let i = 0; i < sorted.length && sorted[i].seats.length > 1; i++) {
    for (let j = i + 1; j < sorted.length; j++) {
      if (!isNear(boxes[i], boxes[j])) continue;
      const [long, { seats, right }] = [sorted[i], sorted[j]];
      if (seats.length > 1 && dot(long.right, right) < -0.5) continue;
      for (const seat of [seats[seats.length >> 1], seats[0], seats.at(-1)!]) {
        const { at, depth } = locate(long.seats, seat);
        if (at < -0.6 || at > long.seats.length - 0.4 || Math.abs(depth) > ROW_REACH) continue;
        found(long, sorted[j], depth);
        break;
      }
    }
  }
}

/** Merges each run into the one in whose gap it stands, such as a wheelchair place. */
function fillGaps(runs: readonly Run[]): Run[] {
  const groups = new Groups<Run>();
  eachAlongside(runs, (long, short, depth) => Math.abs(depth) < LEVEL && groups.unite(long, short));
  return [...groupBy(runs, (run) => groups.of(run))].map(([host, members]) => {
    if (members.length === 1) return host;
    const seats = cluster(members.flatMap((run) => run.seats), (seat) => locate(host.seats, seat).at, Infinity)[0];
    return { ...host, parts: members.flatMap(({ parts }) => parts), seats };
  });
}

/** Returns chains of runs that continue each other, from left to right. */
function chain(runs: readonly Run[]): Run[][] {
  const ends = runs.map((run) => {
    const { seats } = run;
    const [first, last] = [seats[0], seats.at(-1)!];
    return { run, first, last, entry: seats.length > 1 ? direction(first, seats[1]) : undefined, exit: seats.length > 1 ? direction(seats.at(-2)!, last) : undefined };
  });
  const links: { from: Run; to: Run; cost: number }[] = [];
  for (const a of ends) {
    for (const b of ends) {
      const exit = a.exit ?? b.entry ?? a.run.right;
      const entry = b.entry ?? exit;
      if (a === b || dot(exit, entry) < SHARPEST) continue;
      // The way across an aisle halves the angle between the two rows.
      const length = Math.sqrt(2 + 2 * dot(exit, entry));
      const across = { x: (exit.x + entry.x) / length, y: (exit.y + entry.y) / length };
      const [gap, offset] = [rightOf(across, a.last, b.first), Math.abs(behind(across, a.last, b.first))];
      if (gap > offset && offset < OFFSET) links.push({ from: a.run, to: b.run, cost: gap + 4 * offset });
    }
  }
  const [next, followers, groups] = [new Map<Run, Run>(), new Set<Run>(), new Groups<Run>()];
  for (const { from, to } of links.sort((a, b) => a.cost - b.cost)) {
    if (next.has(from) || followers.has(to) || !groups.unite(from, to)) continue; // a ring stays open at its widest gap
    next.set(from, to);
    followers.add(to);
  }
  return runs.filter((run) => !followers.has(run)).map((first) => {
    const members = [first];
    while (next.has(members.at(-1)!)) members.push(next.get(members.at(-1)!)!);
    return members;
  });
}

/**
 * Returns lines from front to back. Blocks that do not touch follow each other whole: the nearest to the stage first, or else the left one.
 *
 * @param sets  only runs of one set can form a line
 * @param joined  false: each run is a line
 */
export function linesFromFront(sets: readonly (readonly Run[])[], joined: boolean, stage: Point): Line[] {
  const inFront = new Map<Line, Set<Line>>();
  const blocks = new Groups<Line>();
  for (const set of sets) {
    const runs = joined ? fillGaps(set) : set;
    const lineOf = new Map<Run, Line>();
    for (const members of joined ? chain(runs) : runs.map((run) => [run])) {
      const line = { parts: members.flatMap(({ parts }) => parts), seats: members.length === 1 ? members[0].seats : members.flatMap(({ seats }) => seats) };
      inFront.set(line, new Set());
      for (const run of members) lineOf.set(run, line);
    }
    eachAlongside(runs, (long, short, depth) => {
      const [front, back] = (depth > 0 ? [long, short] : [short, long]).map((run) => lineOf.get(run)!);
      if (Math.abs(depth) >= LEVEL) inFront.get(back)!.add(front);
      blocks.unite(front, back);
    });
  }
  const away = (seat: Point) => (seat.x - stage.x) ** 2 + (seat.y - stage.y) ** 2;
  const nearest = cluster([...inFront.keys()], ({ seats }) => distance(least(seats, away), stage), 0.5).flatMap((tied) => tied.sort((a, b) => a.seats[0].x - b.seats[0].x));
  const [ordered, seen] = [[] as Line[], new Set<Line>()];
  function visit(line: Line) {
    if (seen.has(line)) return;
    seen.add(line);
    inFront.get(line)!.forEach(visit);
    ordered.push(line);
  }
  for (const block of groupBy(nearest, (line) => blocks.of(line)).values()) block.forEach(visit);
  return ordered;
}
