import type { ComponentChildren } from 'preact';
import { call } from '../api/client';
import { useLoad } from '../api/load';
import { Loaded } from '../ui';
import { caller } from './caller';

/** Renders its children once somebody is signed in. */
export function Gate({ children }: { children: ComponentChildren }) {
  const load = useLoad(async (signal) => (caller.value = await call('GET', '/v1/caller', { signal })), []);
  return <Loaded load={load}>{() => children}</Loaded>;
}
