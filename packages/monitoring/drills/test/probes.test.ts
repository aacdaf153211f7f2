import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { ProcessRunner } from '@holdfast/ports';
import { expect, it } from 'vitest';
import { SelfSignedCertificate } from '../../../programs/daemon/test/self-signed-certificate.ts';
import { probeOf } from '../src/probes.ts';

const runners = { runner: {} as ProcessRunner, monitor: async () => true };

it.each(['monitor', 'command: true', '10.0.0.1:80', '[fd00::1]:80', 'tcp://web:80/', 'https://web/health'])(
  'accepts "%s" as a service probe',
  (text) => expect(probeOf(text, runners)).toHaveProperty('question'),
);

it.each([
  ['web', /expected HOST:PORT/],
  ['web:0', /expected HOST:PORT/],
  ['https://ann:secret@web/', /^(?!.*secret).*a probe URL must not contain credentials/],
])('rejects "%s" with a reason', (text, problem) => {
  expect(() => probeOf(text, runners)).toThrow(problem);
});

it('an HTTPS probe accepts any certificate and fails on a server error or a refused connection', async () => {
  const company = new SelfSignedCertificate();
  const server = createServer(company.pair, ({ url }, response) => {
    response.writeHead(url === '/broken' ? 500 : 404).end();
  });
  company.remove();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const ask = (path: string) =>
    probeOf(`https://127.0.0.1:${port}${path}`, runners).question(AbortSignal.timeout(30_000));
  expect([await ask('/'), await ask('/broken')]).toEqual([true, false]);
  server.close();
  await once(server, 'close');
  expect(await ask('/')).toBe(false);
});
