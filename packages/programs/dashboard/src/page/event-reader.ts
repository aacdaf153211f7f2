import { EventStreamParser, type StreamEvent } from '@holdfast/text';

/**
 * Reads server-sent events from a response body, because `EventSource` cannot send an Authorization header. Finishes
 * with the stream, and rejects if no data arrives within `idleTimeoutMs`.
 */
export async function* readStream(
  body: ReadableStream<Uint8Array>,
  idleTimeoutMs: number,
): AsyncGenerator<StreamEvent> {
  const reader = body
    .pipeThrough(new TextDecoderStream() as never)
    .getReader() as ReadableStreamDefaultReader<string>;
  const parser = new EventStreamParser();
  try {
    for (;;) {
      const { done, value } = await within(reader.read(), idleTimeoutMs);
      if (done) return;
      yield* parser.push(value);
    }
  } finally {
    void reader.cancel().catch(() => undefined);
  }
}

function within<Value>(promise: Promise<Value>, ms: number): Promise<Value> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error('idle')), ms);
    promise.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}
