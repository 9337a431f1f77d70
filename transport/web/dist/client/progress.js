export { $progress_CROWD as CROWD, $progress_outlookOf as outlookOf, $progress_stockOf as stockOf, $progress_isEstimate as isEstimate, $progress_estimate as estimate } from '../usher.js';
