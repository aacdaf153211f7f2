import { type AgentContext, AgentError, defineAgent, parameter } from '@holdfast/agent-sdk';
import { awaitClients, RESERVE_MS } from '../../shared/draining/await-clients.ts';
import { isPortOpen } from '../../shared/draining/port-sockets.ts';
import { isStarted, recordStarted } from '../../shared/processes/started-marker.ts';

/** Time in which a server that is being restarted may open its port again. */
const REOPEN_MS = 1000;

/** Resource agent that runs only while a server takes clients, and whose stop gives a load balancer time to react. */
export const drain = defineAgent({
  name: 'drain',
  version: '1.0',
  shortText: 'Draining of a server before a planned stop',
  longText:
    'Make it the last member of a group with the service, and let the load balancer check that group. The check ' +
    'passes once the port is open. It fails as soon as this resource begins to stop, and the service stops only when ' +
    'its clients have left. A recovery from a failure does not wait.',
  parameters: {
    port: parameter.integer({
      text: 'TCP port on which the service listens',
      longText: 'With 0, no port is watched, and a stop waits only for the delay.',
      required: true,
      min: 0,
      max: 65_535,
      reloadable: true,
    }),
    delay: parameter.time({
      text: 'Time that the load balancer needs to notice the failed check',
      default: 5000,
      reloadable: true,
    }),
    drain_timeout: parameter.time({
      text: 'Longest wait for open connections after the delay',
      default: 10_000,
      reloadable: true,
    }),
  },
  hosted: true,
  times: { stop: { timeoutMs: 60_000 } },

  async monitor(context) {
    if (!isStarted(context)) return 'stopped';
    if (context.intervalMs > 0) await requireOpenPort(context, context.parameters.port, REOPEN_MS);
    return 'running';
  },

  async start(context) {
    await requireOpenPort(context, context.parameters.port, context.remainingMs - RESERVE_MS);
    recordStarted(context, true);
  },

  async reload() {
    // Each action reads the parameters.
  },

  async stop(context) {
    const { port, delay, drain_timeout } = context.parameters;
    await awaitClients(context, { noticeMs: delay, port, timeoutMs: drain_timeout });
    recordStarted(context, false);
  },
});

async function requireOpenPort(context: AgentContext, port: number, timeoutMs: number): Promise<void> {
  if (port === 0 || (await context.waitUntil(() => isPortOpen(port), timeoutMs))) return;
  throw new AgentError(`nothing listens on port ${port}`);
}
