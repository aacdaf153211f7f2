import { type AgentContext, AgentError, findProcess } from '@holdfast/agent-sdk';
import { signalAll } from '../processes/server-processes.ts';

const KILL_MS = 5000;

/** Stops a server that the cluster did not start. @throws AgentError if it survives SIGKILL */
export async function stopForeignServer(context: AgentContext, pid: number, graceMs: number): Promise<void> {
  const startedAt = findProcess(pid)?.startedAt;
  const hasExited = () => startedAt === undefined || findProcess(pid)?.startedAt !== startedAt;
  context.log('warn', `stopping process ${pid}, which the cluster did not start`);
  for (const [signal, waitMs] of [
    ['SIGTERM', graceMs],
    ['SIGKILL', KILL_MS],
  ] as const) {
    if (!hasExited()) signalAll([pid], signal);
    if (await context.waitUntil(hasExited, waitMs)) return;
  }
  throw new AgentError(`process ${pid} survived SIGKILL`);
}
