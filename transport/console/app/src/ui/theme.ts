import { computed, effect, signal } from '@preact/signals';

const KEY = 'usher-console-theme';
const system = matchMedia('(prefers-color-scheme: dark)');
const systemIsDark = signal(system.matches);
const chosen = signal(localStorage.getItem(KEY));
system.addEventListener('change', () => (systemIsDark.value = system.matches));

export const isDark = computed(() => (chosen.value ? chosen.value === 'dark' : systemIsDark.value));

effect(() => void (document.documentElement.dataset.theme = isDark.value ? 'dark' : 'light'));

/** Switches between light and dark. Switching back to the system's theme follows the system again. */
export function switchTheme(): void {
  const dark = !isDark.value;
  chosen.value = dark === systemIsDark.value ? null : dark ? 'dark' : 'light';
  if (chosen.value) localStorage.setItem(KEY, chosen.value);
  else localStorage.removeItem(KEY);
}
