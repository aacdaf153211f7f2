import { AgentError, defineAgent, EXIT_CODE, parameter } from '@holdfast/agent-sdk';
import { awaitClients } from '../../shared/draining/await-clients.ts';
import { PlannedWait } from '../../shared/draining/planned-wait.ts';
import { isPortOpen } from '../../shared/draining/port-sockets.ts';
import { isStarted, recordStarted } from '../../shared/processes/started-marker.ts';

/** Resource agent that reports whether a server takes clients, and whose stop gives a load balancer time to react. */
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
  resident: true,
  times: { stop: { timeoutMs: 60_000 } },

  async monitor(context) {
    if (!isStarted(context)) return 'stopped';
    const { port } = context.parameters;
    // A failure would restart only this resource, which cannot open the port.
    if (context.intervalMs > 0 && !(await isOpen(port)))
      throw new AgentError(`nothing listens on port ${port}`, EXIT_CODE.degraded);
    return 'running';
  },

  async start(context) {
    await new PlannedWait(context).until(() => isOpen(context.parameters.port));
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

async function isOpen(port: number): Promise<boolean> {
  return port === 0 || isPortOpen(port);
}
