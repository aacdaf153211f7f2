import { setTimeout as sleep } from 'node:timers/promises';
import type { AgentContext } from '@holdfast/agent-sdk';
import { openConnections } from './port-sockets.ts';
import { findStopCause } from './stop-cause.ts';

/** Time for a connection that was already balanced to arrive, since a busy kernel queues packets. */
const IN_FLIGHT_MS = 200;
const CAUSE_INTERVAL_MS = 1000;
/** The part of a timeout that no wait may use. A stop that times out gets the node fenced. */
export const RESERVE_MS = 2000;

interface Draining {
  /** The longest time that the load balancers need to stop sending new clients. */
  readonly noticeMs: number;
  /** Returns true if they are known to have stopped earlier. */
  readonly hasNoticed?: () => Promise<boolean>;
  readonly port: number;
  /** The longest wait for the open connections after that. */
  readonly timeoutMs: number;
}

/** Waits until a server has no more clients, unless the cluster is recovering from a failure or begins to. */
export async function awaitClients(
  context: AgentContext,
  { noticeMs, hasNoticed, port, timeoutMs }: Draining,
): Promise<void> {
  let askedMs = Number.NEGATIVE_INFINITY;
  let isRecovering = false;
  const waitFor = (condition: (() => Promise<boolean>) | undefined, limitMs: number) =>
    context.waitUntil(
      async () => {
        if (!isRecovering && performance.now() >= askedMs + CAUSE_INTERVAL_MS) {
          isRecovering = (await findStopCause(context)) === 'recovery';
          askedMs = performance.now();
        }
        return isRecovering || ((await condition?.()) ?? false);
      },
      Math.min(limitMs, context.remainingMs - RESERVE_MS),
    );
  await waitFor(hasNoticed, noticeMs);
  const isOver = await waitFor(async () => {
    if (openConnections(port) !== 0) return false;
    await sleep(IN_FLIGHT_MS);
    return openConnections(port) === 0;
  }, timeoutMs);
  if (isRecovering)
    context.log('info', 'not waiting for clients, because the cluster is recovering from a failure');
  else if (!isOver)
    context.log('warn', `connections still open after the wait: ${openConnections(port) ?? 'unknown'}`);
}
