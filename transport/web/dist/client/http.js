export { $http_Http as Http, $http_noAddress as noAddress, $http_segment as segment } from '../usher.js';
