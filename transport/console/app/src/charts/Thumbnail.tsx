import { LayoutGrid, type LucideIcon } from 'lucide-preact';
import type { RefObject } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { isDark } from '../ui/theme';
import { thumbnailOf, type Subject } from './thumbnails';
import './charts.css';

/** Reports whether an element is on the screen, or about to be. */
export function useInSight(element: RefObject<Element | null>): boolean {
  const [inSight, setInSight] = useState(false);
  useEffect(() => {
    const observer = new IntersectionObserver((changes) => setInSight(changes.at(-1)!.isIntersecting), { rootMargin: '150px' });
    observer.observe(element.current!);
    return () => observer.disconnect();
  }, [element]);
  return inSight;
}

/** A picture of a chart, which only decorates its name. The icon stands in until it is painted, and if that fails. */
export function Thumbnail({ subject, icon: Icon = LayoutGrid }: { subject?: Subject; icon?: LucideIcon }) {
  const frame = useRef<HTMLSpanElement>(null);
  const [made, setMade] = useState<{ url: string; dark: boolean }>();
  const [inSight, dark] = [useInSight(frame), isDark.value];
  useEffect(() => {
    const stop = new AbortController();
    if (inSight && subject) thumbnailOf(subject, stop.signal).then((url) => stop.signal.aborted || setMade({ url, dark }), () => {});
    return () => stop.abort();
  }, [inSight, dark, subject?.key]); // eslint-disable-line react-hooks/exhaustive-deps -- the key stands for the subject
  return <span ref={frame} class="thumbnail">{made?.dark === dark ? <img src={made.url} alt="" /> : <Icon size={32} aria-hidden />}</span>;
}
