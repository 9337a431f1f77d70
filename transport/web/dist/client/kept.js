export { $kept_KeptHolds as KeptHolds, $kept_currentHold as currentHold, $kept_entries as entries, $kept_browserStorage as browserStorage, $kept_memoryStorage as memoryStorage } from '../usher.js';
