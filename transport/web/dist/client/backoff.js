export { $backoff_jitter as jitter, $backoff_pollDelay as pollDelay, $backoff_sleep as sleep, $backoff_newKey as newKey } from '../usher.js';
