import { defineAgent, parameter } from '@holdfast/agent-sdk';
import { awaitClients } from '../../shared/draining/await-clients.ts';
import { isStarted, recordStarted } from '../../shared/processes/started-marker.ts';

/** Resource agent whose stop gives an external load balancer time to take a server out of service. */
export const drain = defineAgent({
  name: 'drain',
  version: '1.0',
  shortText: 'Draining of a server before a planned stop',
  longText:
    'Make it the last member of a group with the service, and let the load balancer check that group. The check ' +
    'fails as soon as this resource begins to stop, and the service stops only when its clients have left. A ' +
    'recovery from a failure does not wait.',
  parameters: {
    port: parameter.integer({
      text: 'TCP port on which the service listens',
      required: true,
      min: 1,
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
    return isStarted(context) ? 'running' : 'stopped';
  },

  async start(context) {
    recordStarted(context, true);
  },

  async reload() {
    // Only the stop reads the parameters.
  },

  async stop(context) {
    const { port, delay, drain_timeout } = context.parameters;
    await awaitClients(context, { noticeMs: delay, port, timeoutMs: drain_timeout });
    recordStarted(context, false);
  },
});
