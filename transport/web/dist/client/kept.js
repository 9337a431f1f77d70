export { $kept_KeptHolds as KeptHolds, $kept_currentHold as currentHold, $kept_entries as entries, $kept_browserStorage as browserStorage } from '../usher.js';
