export { $outcomes_isUshersSuccess as isUshersSuccess, $outcomes_Doubt as Doubt } from '../usher.js';
