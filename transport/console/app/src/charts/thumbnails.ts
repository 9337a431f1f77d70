// Makes thumbnails one at a time, so that a long list neither floods the server nor holds many charts in memory.
import { isDark } from '../ui/theme';
import { paintThumbnail } from './paint';

export interface Subject {
  /** Differs whenever the picture would, as a chart's sha256 does. */
  key: string;
  /** Returns the chart in Usher's format. */
  load(signal: AbortSignal): Promise<object> | object;
}

/** How many are kept. Each has some tens of kilobytes. */
const KEPT = 500;

/** blob: URLs, the oldest first. */
const painted = new Map<string, string>();
let queue: Promise<unknown> = Promise.resolve();

const cacheKey = ({ key }: Subject) => `${isDark.peek()} ${key}`;

/** Returns the URL of a thumbnail in the current theme. One that is aborted before its turn costs nothing. */
export async function thumbnailOf(subject: Subject, signal: AbortSignal): Promise<string> {
  const known = painted.get(cacheKey(subject));
  if (known) return known;
  const turn = queue.then(() => painted.get(cacheKey(subject)) ?? paint(subject, signal));
  queue = turn.catch(() => {});
  return turn;
}

async function paint(subject: Subject, signal: AbortSignal): Promise<string> {
  signal.throwIfAborted();
  const chart = await subject.load(signal);
  const key = cacheKey(subject);
  const picture = await paintThumbnail(chart);
  if (painted.size >= KEPT) {
    const [[oldest, url]] = painted;
    URL.revokeObjectURL(url);
    painted.delete(oldest);
  }
  return painted.set(key, URL.createObjectURL(picture)).get(key)!;
}
