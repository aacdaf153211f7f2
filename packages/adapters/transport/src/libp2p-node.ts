import { identify } from '@libp2p/identify';
import type {
  ComponentLogger,
  Connection,
  ConnectionGater,
  Libp2p,
  Listener,
  Logger,
} from '@libp2p/interface';
import { noise } from '@libp2p/noise';
import { tcp } from '@libp2p/tcp';
import type { Multiaddr } from '@multiformats/multiaddr';
import { createLibp2p } from 'libp2p';
import { muxerFactory } from './muxer.ts';
import type { NodeGossip } from './node-gossip.ts';
import { noiseCrypto } from './noise-crypto.ts';
import type { TransportOptions, TransportTiming } from './transport-options.ts';
import { withWholeWrites } from './write-batching.ts';

const ignore = (): void => {};

// A no-op logger, shared because libp2p creates a scope for each stream and logs each frame.
const quiet: Logger = Object.assign(ignore, {
  error: ignore,
  trace: ignore,
  enabled: false,
  newScope: (): Logger => quiet,
});

/** Discards libp2p's own log output. This package logs the relevant events itself. */
const quietLogger: ComponentLogger = { forComponent: () => quiet };

export interface DialOptions {
  readonly signal: AbortSignal;
  readonly localAddress?: string | undefined;
  /** Called with the name of each step of the dial. */
  readonly onProgress?: (step: { readonly type: string }) => void;
}

/** A subset of libp2p's transport manager. It bypasses the dial queue, which merges dials to one peer. */
export interface Dialer {
  dial(address: Multiaddr, options: DialOptions): Promise<Connection>;
  listen(addresses: Multiaddr[]): Promise<void>;
  getListeners(): Listener[];
}

export interface Libp2pNode {
  readonly libp2p: Libp2p;
  readonly dialer: Dialer;
}

/** Creates a libp2p node with automatic dialing and monitoring disabled, as this package does both. */
export async function makeLibp2pNode(
  options: TransportOptions,
  parts: { gater: ConnectionGater; gossip: NodeGossip; timing: TransportTiming },
): Promise<Libp2pNode> {
  let dialer: Dialer | undefined;
  const libp2p = await createLibp2p({
    start: false,
    privateKey: options.identity.privateKey,
    nodeInfo: { name: 'holdfast', version: '1', userAgent: 'holdfast' },
    logger: quietLogger,
    // Heartbeats detect inactivity, so 0 disables the socket's own timeout.
    transports: [
      tcp({ inboundSocketInactivityTimeout: 0, outboundSocketInactivityTimeout: 0, backlog: 128 }),
    ],
    connectionEncrypters: [(components) => withWholeWrites(noise({ crypto: noiseCrypto })(components))],
    streamMuxers: [() => muxerFactory(parts.timing)],
    connectionGater: parts.gater,
    connectionMonitor: { enabled: false },
    connectionManager: {
      maxConnections: 4096,
      reconnectRetries: 0,
      inboundConnectionThreshold: 100,
      maxIncomingPendingConnections: 256,
      inboundUpgradeTimeout: parts.timing.helloTimeoutMs,
    },
    services: {
      // Gossipsub requires the identify service to be present, but it is never run.
      identify: identify({ runOnConnectionOpen: false }),
      pubsub: (components) => parts.gossip.service(components),
      dialer: (components) => {
        dialer = components.transportManager as Dialer;
        return {};
      },
    },
  });
  return { libp2p: libp2p as unknown as Libp2p, dialer: dialer! };
}
