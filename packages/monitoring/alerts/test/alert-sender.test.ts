import { readConfiguration } from '@holdfast/formats';
import type { AlertRun, AlertRunner } from '@holdfast/ports';
import { expect, test } from 'vitest';
import type { Cluster } from '../../../compat/pacemaker-tools/src/cluster.ts';
import { nodeAlert } from '../src/alert-event.ts';
import { AlertSender } from '../src/alert-sender.ts';
import { alertTargets } from '../src/alert-targets.ts';

test("a failed webhook is reported with the server's message, without the exit code of the built-in program", async () => {
  const runs: AlertRun[] = [];
  const run = async (each: AlertRun) => {
    runs.push(each);
    return `503 down for maintenance${each.printsErrors ? '' : ' (exit code 1)'}`;
  };
  const courier = new AlertSender({
    seen: { self: 'n1' } as Cluster,
    clusterName: 'shop',
    runner: { run } as AlertRunner,
    builtInProgram: '/tell',
  });
  const { alerts } = readConfiguration('alert chat webhook to https://chat.example.com/x');
  const event = { id: '1', ...nodeAlert('n2', 'lost', 0) };
  expect(await courier.deliver(alertTargets(alerts)[0]!, [event])).toBe('503 down for maintenance');
  expect(runs[0]?.args).toEqual(['/tell']);
});
