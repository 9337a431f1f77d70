// Installs the service worker, with which the console opens without a network. Only the door does, so other staff have none.
import { signal } from '@preact/signals';
import { BASE } from '../api/base';

const WORKER = `${BASE}/console/worker.js`;

/** Whether the page would survive a reload without a network. */
export const filesKept = signal(false);

interface TrustedTypes {
  createPolicy(name: string, rules: { createScriptURL(): string }): { createScriptURL(url: string): string };
}

export async function keepFiles(): Promise<void> {
  if (!navigator.serviceWorker) return; // it needs HTTPS
  // The page's policy demands Trusted Types. This one can name no other script.
  const policy = (window as { trustedTypes?: TrustedTypes }).trustedTypes?.createPolicy('usher-worker', { createScriptURL: () => WORKER });
  await navigator.serviceWorker.register(policy?.createScriptURL(WORKER) ?? WORKER).catch(() => {}); // offline, an earlier one stays
  await navigator.serviceWorker.ready;
  filesKept.value = true;
}
