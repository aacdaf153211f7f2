import type { IncomingMessage } from 'node:http';
import { HoldfastError } from '@holdfast/model';
import type { ClusterEvent, StatusReport } from '@holdfast/protocol';
import { EventStreamParser, type StreamEvent } from '@holdfast/text';

const EVENT_LIMIT_BYTES = 16 * 1024 * 1024;

/** Reads server-sent events. @throws HoldfastError REQUEST_INVALID if one is too large */
async function* readEvents(chunks: AsyncIterable<Buffer>): AsyncGenerator<StreamEvent> {
  const decoder = new TextDecoder();
  const parser = new EventStreamParser();
  for await (const chunk of chunks) {
    yield* parser.push(decoder.decode(chunk, { stream: true }));
    if (parser.pendingChars > EVENT_LIMIT_BYTES) {
      throw new HoldfastError('REQUEST_INVALID', { problem: `an event exceeds ${EVENT_LIMIT_BYTES} bytes` });
    }
  }
}

/** One item of a watch stream: the full status after a change, or an event. */
export type WatchItem =
  | { readonly kind: 'status'; readonly status: StatusReport }
  | { readonly kind: 'event'; readonly event: ClusterEvent };

/** Yields the items of a watch until it is aborted. @throws HoldfastError NOT_CONNECTED if it ends otherwise */
export async function* watchItems(
  incoming: IncomingMessage,
  socket: string,
  signal: AbortSignal | undefined,
): AsyncGenerator<WatchItem> {
  const ended = (problem: string) => new HoldfastError('NOT_CONNECTED', { socket, problem });
  const onAbort = (): void => void incoming.destroy();
  signal?.addEventListener('abort', onAbort, { once: true });
  incoming.socket.setTimeout(15_000, () => incoming.destroy(new Error('the daemon sent nothing for 15 s')));
  try {
    for await (const { event, data } of readEvents(incoming)) {
      if (event === 'status') yield { kind: 'status', status: JSON.parse(data) as StatusReport };
      else if (event === 'event') yield { kind: 'event', event: JSON.parse(data) as ClusterEvent };
    }
  } catch (error) {
    if (signal?.aborted) return;
    if (error instanceof HoldfastError) throw error;
    throw ended(error instanceof Error ? error.message : String(error));
  } finally {
    signal?.removeEventListener('abort', onAbort);
    incoming.destroy();
  }
  if (!signal?.aborted) throw ended('the daemon closed the connection');
}
