import { makeCertificate } from '@holdfast/transport/certificate';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { DashboardAuthority } from '../../src/commands/dashboard/authority.ts';
import { FakeControlServer } from '../fake-control-server.ts';
import { runAt } from '../run-command.ts';

/** A CA certificate that a cluster of an older version generated, without its key. */
const CERTIFICATE = `-----BEGIN CERTIFICATE-----
MIIBqzCCAVKgAwIBAgIQXmUIPS0+BN9uDVsujfJM9DAKBggqhkjOPQQDAjAaMRgw
FgYDVQQDDA9Ib2xkZmFzdCA0MDRiOTMwHhcNMjYxMjIyMjAyNTM2WhcNMzYxMjIw
MjAyNTM2WjAaMRgwFgYDVQQDDA9Ib2xkZmFzdCA0MDRiOTMwWTATBgcqhkjOPQIB
BggqhkjOPQMBBwNCAAQzeXA2VuPvMxNAurm6T7lx6C075RbF0M4MrhTw8tF/4Gzm
dB5FM56L5zGOU481uwtzf0FYUzuWsxuUicSNenqZo3oweDASBgNVHRMBAf8ECDAG
AQH/AgEAMA4GA1UdDwEB/wQEAwICBDBSBgNVHR4BAf8ESDBGoEQwCocICk0AAP//
/wAwCocICk0AAP///wAwCocICk0AAP///wAwEoIQaG9sZGZhc3QuaW52YWxpZDAK
hwh/AAAA////ADAKBggqhkjOPQQDAgNHADBEAiBrdRH4LgIdShz8/ryWFyp59IB7
JSDOVf48VL4JtKsDDwIgZ+JP8xUpiG528HPPE/bAjliCq7vcHohK3vwTrGUklao=
-----END CERTIFICATE-----
`;

let server: FakeControlServer;
beforeEach(async () => {
  server = new FakeControlServer();
  await server.listen();
});
afterEach(() => server.close());

test('prints only the CA certificate to stdout and its description to stderr', async () => {
  server.dashboardCa = { certificate: CERTIFICATE, names: ['10.77.0.1'], signsUntilMs: 0 };
  const { out, err } = await runAt(server.socket, DashboardAuthority, []);
  expect(out).toBe(CERTIFICATE);
  expect(err).toMatch(/^Holdfast 404b93, valid until 2036-12-20 for 10\.77\.0\.1; SHA-256 20:32:9B/);
});

test('advises replacing a CA that covers whole networks, and only such a CA', async () => {
  const describe = async (certificate: string) => {
    server.dashboardCa = { certificate, names: ['10.77.0.1'], signsUntilMs: 0 };
    return (await runAt(server.socket, DashboardAuthority, [])).err;
  };
  expect(await describe(CERTIFICATE)).toMatch(/older version.*holdfast dashboard authority replace/);
  const validity = { notBeforeMs: 0, notAfterMs: 1e12 };
  const { cert } = makeCertificate({ names: ['10.77.0.1'], authority: 'Holdfast', ...validity });
  const text = await describe(cert);
  expect(text).toContain('other hosts use self-signed certificates');
  expect(text).not.toContain('older version');
});

test('there is no CA to replace before a dashboard has been started', async () => {
  const replace = () => runAt(server.socket, DashboardAuthority, ['replace']);
  expect((await replace()).err).toContain('no dashboard CA exists yet');
  expect(server.requests).toEqual([]);
  server.dashboardCa = { certificate: CERTIFICATE, names: [], signsUntilMs: 0 };
  expect((await replace()).out).toContain('import the new CA certificate into your browsers');
  expect(server.requests.map(({ path }) => path)).toEqual(['/v1/dashboard/authority/end']);
});

test('fails to show a CA that does not exist yet', async () => {
  const result = await runAt(server.socket, DashboardAuthority, ['show']);
  expect(result).toMatchObject({
    code: 105,
    out: '',
    err: expect.stringContaining('dashboard CA not found'),
  });
});
