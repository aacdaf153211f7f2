import type { DrillAuthor } from '@holdfast/protocol';
import { expect, test } from 'vitest';
import type { DrillCoordinator } from '../../../../monitoring/drills/src/drill-coordinator.ts';
import { drillRoutes } from '../../src/control/drill-routes.ts';

const body = { resource: 'web', kind: 'move', probe: 'monitor', origin: 'drill web' };

test.each([
  [true, ['web-move-1']],
  [false, []],
])(
  'a drill is cancelled only if its client disconnected during preparation (%s)',
  async (hasGone, expected) => {
    const cancelled: string[] = [];
    const coordinator = {
      submit: async () => ({ id: 'web-move-1', runner: 'n2', forecast: [] }),
      cancel: async (name: string) => void cancelled.push(name),
    } as unknown as DrillCoordinator;
    const authorOf = async (): Promise<DrillAuthor> => ({ user: 'alice', host: 'n1', command: 'drill web' });
    const routes = drillRoutes(() => coordinator, authorOf);
    const signal = hasGone ? AbortSignal.abort() : new AbortController().signal;
    await routes['POST /v1/drill']?.(body, { peer: null, query: {}, signal });
    expect(cancelled).toEqual(expected);
  },
);
