import { signal } from '@preact/signals';
import type { Tone } from './display';

const shown = signal<{ id: number; text: string; tone: Tone }[]>([]);
let lastId = 0;

/** Reports the result of something that the person has done. */
export function toast(text: string, tone: Tone = 'good'): void {
  const id = ++lastId;
  shown.value = [...shown.value.slice(-2), { id, text, tone }];
  setTimeout(() => (shown.value = shown.value.filter((one) => one.id !== id)), tone === 'bad' ? 12_000 : 5000);
}

export function Toasts() {
  return (
    <div class="toasts" role="status">
      {shown.value.map(({ id, text, tone }) => <p key={id} class={`notice tone-${tone}`}>{text}</p>)}
    </div>
  );
}
