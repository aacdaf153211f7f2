// @module-tag soak
// @module-tag exclusive

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { GuideReader } from '../../harness/containers/guide-reader.ts';
import { installedMachinesSkipReason, SystemdCluster } from '../../harness/containers/systemd-cluster.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { until } from '../../harness/timing.ts';

const reason = installedMachinesSkipReason();
if (reason) console.warn(`the guide to a whole stack: skipped, ${reason}`);

const PAGE = 'whole-stack.md';

describe.skipIf(reason)('the guide to a whole stack, at the default timing', { timeout: 600_000 }, () => {
  const cluster = new SystemdCluster();
  const reader = new GuideReader(cluster);
  const follow = (heading: string) => reader.follow(PAGE, heading);
  const order = () => cluster.network.run('curl', '--noproxy', '*', '-skfm', '5', `https://${VIRTUAL_IP}/`);
  const subject = () =>
    cluster.network.run(
      'sh',
      '-c',
      `openssl s_client -connect ${VIRTUAL_IP}:443 < /dev/null 2>&1 | grep ^subject`,
    );
  const shows = (node: string, text: RegExp) =>
    until(`${text} in the status`, 90_000, async () => {
      const shown = (await cluster.machine(node).type('holdfast status')).replace(/\s+/g, ' ');
      if (!text.test(shown)) throw new Error(shown);
      return shown;
    });
  const siteHost = async () =>
    /on: (\w+)/.exec(await cluster.machine('m1').type('holdfast resource locate web'))![1]!;

  async function issueCertificate(name: string, nodes: readonly string[]): Promise<void> {
    await cluster
      .machine('m1')
      .type(`cd /mnt/shared; openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 \
      -nodes -subj /CN=${name} -keyout key.pem -out cert.pem`);
    await copyCertificate(nodes);
  }

  const copyCertificate = (nodes: readonly string[]) =>
    Promise.all(
      nodes.map((node) => cluster.machine(node).type('install -D -t /etc/ssl/shop /mnt/shared/*.pem')),
    );

  beforeAll(async () => {
    await cluster.open();
    await reader.onAll('rm -f /etc/resolv.conf; : > /etc/resolv.conf');
    await reader.formCluster();
  }, 600_000);

  afterAll(() => cluster.close());

  test('builds a site that survives what its status promises', async () => {
    await follow('Create the database');
    await issueCertificate('first', ['m1', 'm2', 'm3']);
    for (const heading of ['Install the application', 'Start the stack', 'Deploy a version'])
      await follow(heading);
    const promise = /can survive the failure of any 1 of 3 nodes\.(?! Not checked)/;
    expect(await shows('m1', promise)).not.toMatch(/not ready|would change/);
    const active = await siteHost();
    const others = ['m1', 'm2', 'm3'].filter((each) => each !== active);
    await issueCertificate('second', [active]);
    await shows('m1', /without a ready node.*cert.pem differs/);
    await copyCertificate(others);
    await follow('Renew the certificate');
    await until('the new certificate', 10_000, async () => (await subject()).includes('second'));
    expect(await cluster.machine('m3').type('holdfast resource reload pg')).toMatch(
      /(pg is reloaded on m\d\n){3}/,
    );
    await shows('m1', promise);
    await cluster.powerOff(cluster.machine(active));
    expect(await until('an order after the failover', 120_000, order)).toMatch(/^version 2, order/);
    expect(await subject()).toContain('second');
  });
});
