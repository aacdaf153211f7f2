/** The libp2p protocol id of each link's long-lived stream. */
export const LINK_PROTOCOL = '/holdfast/link/1';
/** The libp2p protocol id of a stream that carries one request and its response. */
export const REQUEST_PROTOCOL = '/holdfast/request/1';
