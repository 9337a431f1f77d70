export { $http_Http as Http, $http_noAddress as noAddress, $http_segment as segment, $http_PACKED as PACKED, $http_seatsIn as seatsIn } from '../usher.js';
