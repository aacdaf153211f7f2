import { CONTROL_PATHS } from '@holdfast/protocol';
import { expect, it } from 'vitest';
import type { ControlCall } from '../../src/control/control-server.ts';
import type { PeerIdentity } from '../../src/control/peer-identity.ts';
import { dashboardAuthRoutes } from '../../src/dashboard/dashboard-auth-routes.ts';

const authority = { certificate: 'c', key: 'secret', names: ['10.0.0.1'], signsUntilMs: 1e15 };

function ask(
  peer: Partial<PeerIdentity>,
  known?: typeof authority,
  path: string = CONTROL_PATHS.dashboardAuthority,
) {
  const asked: unknown[] = [];
  const routes = dashboardAuthRoutes({
    timeMs: Date.now,
    runtime: () => ({ dashboardTokens: [], dashboardAuthority: known, configuration: undefined }),
    send: async (request) => {
      asked.push(request);
      return { ok: true, value: null };
    },
  });
  const call = { peer: { pid: 1, uid: 0, ...peer }, signal: AbortSignal.abort() } as ControlCall;
  const answer = routes[path]?.({ ...authority, origin: 'dashboard' }, call);
  return { answer, asked };
}

it('no dashboard user can obtain the key of the dashboard CA, not even an operator', async () => {
  const { answer } = ask({ visitor: { name: 'ann', roles: ['operator'] } }, authority);
  await expect(answer).rejects.toMatchObject({ code: 'ACCESS_DENIED' });
});

it('a node that has the dashboard CA does not request it from the leader unless it has expired', async () => {
  const known = ask({}, authority);
  expect([await known.answer, known.asked]).toEqual([{ ok: true, value: authority }, []]);
  const replacing = ask({}, { ...authority, signsUntilMs: 1 });
  await replacing.answer;
  expect(replacing.asked).toEqual([{ kind: 'pageAuthority', authority, origin: 'dashboard' }]);
});

it('the dashboard CA is shown without its key, and a user with full access can replace it', async () => {
  const { key: _key, ...shown } = authority;
  const { dashboardAuthorityReport, endDashboardAuthority } = CONTROL_PATHS;
  expect(await ask({}, authority, dashboardAuthorityReport).answer).toEqual({ ok: true, value: shown });
  expect(await ask({}, undefined, dashboardAuthorityReport).answer).toEqual({ ok: true, value: null });
  const replacing = ask({}, authority, endDashboardAuthority);
  await replacing.answer;
  expect(replacing.asked).toEqual([{ kind: 'endPageAuthority', origin: 'dashboard' }]);
});
