import { signal } from '@preact/signals';
import { Details, type Detail, type Tone } from './display';

const shown = signal<{ id: number; text: string; tone: Tone; details: Detail[] }[]>([]);
let lastId = 0;

/** Reports the result of something that the person has done. */
export function toast(text: string, tone: Tone = 'good', details: Detail[] = []): void {
  const id = ++lastId;
  shown.value = [...shown.value.slice(-2), { id, text, tone, details }];
  setTimeout(() => (shown.value = shown.value.filter((one) => one.id !== id)), tone === 'bad' ? 12_000 : 5000);
}

export function Toasts() {
  return (
    <div class="toasts" role="status">
      {shown.value.map(({ id, text, tone, details }) => <div key={id} class={`notice tone-${tone}`}><div><p>{text}</p><Details items={details} /></div></div>)}
    </div>
  );
}
