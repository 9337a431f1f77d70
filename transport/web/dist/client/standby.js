export { $standby_Standby as Standby } from '../usher.js';
