export { $priority_Priorities as Priorities } from '../usher.js';
