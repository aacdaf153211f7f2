/** @holdfast/transport/http: the listeners of HTTP servers, without loading libp2p. */

export { paceRequests, socketOf } from './pace-requests.ts';
export { type ListenAddress, RetryingListener } from './retrying-listener.ts';
