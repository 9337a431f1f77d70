// The panel is in English, so its numbers are too, whatever the browser's locale.
const whole = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const compact = new Intl.NumberFormat('en', { notation: 'compact' });

export const count = (n: number) => whole.format(n);

/** 150K, for an axis. */
export const short = (n: number) => compact.format(n);

export const seconds = (s: number) => `${s < 10 ? s.toFixed(1) : count(s)}\u00a0s`;

export const milliseconds = (ms: number) => (ms >= 1000 ? seconds(ms / 1000) : `${ms < 10 ? ms.toFixed(1) : count(ms)}\u00a0ms`);
