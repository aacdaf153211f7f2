import type { Stream, StreamMuxerFactory } from '@libp2p/interface';
import { yamux } from '@libp2p/yamux';
import type { TransportTiming } from './transport-options.ts';
import { withBatchedWindowUpdates } from './write-batching.ts';

const WINDOW_BYTES = 1024 * 1024;

const factory = yamux({
  enableKeepAlive: false,
  maxInboundStreams: 128,
  // A fixed window bounds the data that a peer can have in flight. By default yamux widens it once a ping is answered.
  streamOptions: { initialStreamWindowSize: WINDOW_BYTES, maxStreamWindowSize: WINDOW_BYTES },
})();

type Muxer = ReturnType<typeof factory.createStreamMuxer>;

/** When each muxer last received anything. */
const receivedMs = new WeakMap<Muxer, number>();

/** The muxers in use. libp2p's connections do not expose theirs, so they are recorded when they are created. */
const muxers = new Set<WeakRef<Muxer>>();

/** Returns yamux, as libp2p's option `streamMuxers` expects it. */
export function muxerFactory(timing: TransportTiming): StreamMuxerFactory {
  return {
    protocol: factory.protocol,
    createStreamMuxer: (connection) => {
      for (const reference of muxers) if (reference.deref() === undefined) muxers.delete(reference);
      const muxer = factory.createStreamMuxer(withBatchedWindowUpdates(connection, timing));
      muxers.add(new WeakRef(muxer));
      connection.addEventListener('message', () => receivedMs.set(muxer, performance.now()));
      return muxer;
    },
  };
}

/**
 * Returns a function that sends a yamux ping on the connection of a stream. The peer answers after it has received
 * everything sent before. The ping is rejected if the connection has closed.
 *
 * yamux's keep-alive and libp2p's connection monitor cannot replace it, because they can only close a connection after
 * a fixed time, and would do that to a peer that is merely busy.
 * @throws Error if the stream has closed
 */
export function pingOf(stream: Stream): () => Promise<unknown> {
  const muxer = muxerOf(stream);
  return () => muxer.ping();
}

/**
 * Returns a function that tells when the connection of a stream last received anything, on any of its streams.
 * @throws Error if the stream has closed
 */
export function receiptClockOf(stream: Stream): () => number {
  const muxer = muxerOf(stream);
  return () => receivedMs.get(muxer) ?? Number.NEGATIVE_INFINITY;
}

function muxerOf(stream: Stream): Muxer {
  const muxer = [...muxers]
    .map((each) => each.deref())
    .find((each) => each?.streams.some((own) => own === stream));
  if (!muxer) throw new Error('the stream of the link has closed');
  return muxer;
}
