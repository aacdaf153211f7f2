/** @holdfast/transport: authenticated links between nodes, over libp2p. See README.md. */

export * from './identity.ts';
export { Libp2pTransport } from './libp2p-transport.ts';
export { requestOutOfBand } from './out-of-band-request.ts';
export {
  TRANSPORT_LIMITS,
  type TransportOptions,
} from './transport-options.ts';
