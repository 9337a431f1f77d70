export { $spans_Spans as Spans } from '../usher.js';
