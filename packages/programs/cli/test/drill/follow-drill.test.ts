// @module-tag system

import type { ControlClient, DrillReport } from '@holdfast/client';
import { expect, test } from 'vitest';
import { followDrill } from '../../src/drill/follow-drill.ts';

test('Ctrl-C stops a drill even if the first stop request fails', async () => {
  const report = { id: 'web-move-1', outcome: 'stopped' } as DrillReport;
  let stopRequests = 0;
  const client = {
    stopDrill: async () => {
      stopRequests += 1;
      if (stopRequests === 1) throw new Error('there is no leader');
    },
    drills: async () => ({
      running: stopRequests > 1 ? null : { id: 'web-move-1', phase: 'moves' },
      planned: [],
    }),
    history: async () => ({ events: stopRequests > 1 ? [{ event: 'drill-ended', fields: report }] : [] }),
  } as unknown as ControlClient;
  let stopCallbacks = 0;
  const following = followDrill(client, 'web-move-1', {
    onPhase: () => void process.emit('SIGINT'),
    onStop: () => {
      stopCallbacks += 1;
    },
  });
  expect(await following).toEqual(report);
  expect([stopRequests, stopCallbacks]).toEqual([2, 1]);
});
