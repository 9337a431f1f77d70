export { $polls_Polls as Polls } from '../usher.js';
