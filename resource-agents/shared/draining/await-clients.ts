import { setTimeout as sleep } from 'node:timers/promises';
import type { AgentContext } from '@holdfast/agent-sdk';
import { PlannedWait } from './planned-wait.ts';
import { openConnections } from './port-sockets.ts';

/** Time for a connection that was already balanced to arrive, since a busy kernel queues packets. */
const IN_FLIGHT_MS = 200;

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
  const wait = new PlannedWait(context);
  await wait.until(hasNoticed, noticeMs);
  const isOver = await wait.until(async () => {
    if (openConnections(port) !== 0) return false;
    await sleep(IN_FLIGHT_MS);
    return openConnections(port) === 0;
  }, timeoutMs);
  if (wait.isRecovering)
    context.log('info', 'not waiting for clients, because the cluster is recovering from a failure');
  else if (!isOver)
    context.log('warn', `connections still open after the wait: ${openConnections(port) ?? 'unknown'}`);
}
