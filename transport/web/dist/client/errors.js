export { $errors_UsherError as UsherError, $errors_isUnknown as isUnknown, $errors_errorFrom as errorFrom, $errors_retryAfter as retryAfter } from '../usher.js';
