// @module-tag soak

import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { pause, until } from '../../harness/timing.ts';
import { BOOTH_ADDRESSES, BOOTH_TIMES, type Site, TwoSites, twoSitesSkipReason } from './two-sites.ts';

const STANDBY = 'OK: This site is on standby for ticket main: client-address, site-server are stopped here.';
/** The time after which booth gives an expired ticket to the other site. Milliseconds. */
const TAKEOVER_MS = (BOOTH_TIMES.expire + BOOTH_TIMES['acquire-after']) * 1000;

const reason = twoSitesSkipReason();
if (reason) console.warn(`two sites: skipped, ${reason}`);

describe.skipIf(reason)('docs/sites.md on two clusters and an arbitrator', () => {
  let sites: TwoSites;

  const summary = (site: Site) => sites.type(site, 'holdfast status --simple; true');
  const starts = () => sites.journal('starts').map((host) => (host.startsWith('e') ? 'east' : 'west'));
  const awaitSummary = (site: Site, text: string) =>
    until(`"${text}" at ${site}`, 2 * TAKEOVER_MS + 30_000, async () => {
      const found = await summary(site);
      if (!found.includes(text)) await pause(1000).then(() => Promise.reject(new Error(found)));
      return true;
    });
  /** Runs a step, and checks at which sites it has started the service. */
  async function expectStarts(expected: readonly Site[], step: () => Promise<unknown>): Promise<void> {
    const before = starts().length;
    await step();
    expect(starts().slice(before)).toEqual(expected);
  }

  beforeAll(async () => {
    sites = new TwoSites();
    await sites.open();
  });

  afterAll(() => sites.close());

  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail')
      for (const host of sites.machines.filter(({ poweredOn }) => poweredOn)) {
        const logs = 'journalctl -n 25 -o cat -g "booth|ticket|main" | cut -c -300; holdfast status';
        console.error(host.name, await host.type(logs).catch(String));
      }
    expect(sites.journal('violations')).toEqual([]);
    expect([sites.observer?.running, sites.observer?.overlapsSince(0)]).toEqual([true, []]);
  });

  test('both sites begin on standby, and the ticket moves the service by hand', async () => {
    await sites.follow('Set up both sites');
    for (const site of ['east', 'west'] as const) await awaitSummary(site, STANDBY);
    expect(await sites.type('west', 'holdfast resource why site-server')).toContain('waits for ticket main');
    await expectStarts(['east'], () => sites.follow('Grant the ticket'));
    await expectStarts(['west'], async () => {
      expect(await sites.follow('Switch over by hand')).toContain('stopped: client-address, site-server');
    });
    expect(await sites.type('east', 'holdfast audit')).toMatch(
      /ticket main granted: .*ticket main revoked: /s,
    );
  });

  test('a site that returns from a power cut does not use its old ticket', async () => {
    await Promise.all(sites.nodes('west').map((node) => sites.powerOff(node)));
    await expectStarts(['east'], async () => {
      await sites.follow('Take over from a lost site');
      await Promise.all(sites.nodes('west').map((node) => sites.boot(node)));
      await awaitSummary('west', 'CRITICAL: client-address, site-server are not running');
      expect(await sites.follow('Bring the lost site back')).toContain(STANDBY);
    });
  });

  test('booth grants the ticket as hacluster while ACLs are on, and other users gain nothing', async () => {
    for (const site of ['east', 'west'] as const)
      await sites.type(site, 'holdfast configure property enable-acl=true');
    await expectStarts(['east'], () => sites.follow('Add booth'));
    await awaitSummary('west', STANDBY);
    expect(await sites.type('east', 'holdfast audit')).toMatch(/hacluster on e\d: ticket main granted/);
    const revoke = '/var/lib/holdfast/commands/crm_ticket -t main --revoke --force';
    for (const group of ['nogroup', 'haclient'])
      await expect(sites.type('east', `runuser -u nobody -g ${group} -- ${revoke}`)).rejects.toThrow(
        group === 'haclient' ? /permission|denied/i : /cannot connect/,
      );
    await sites.type('east', `geostore set -s ${BOOTH_ADDRESSES.east} -t main replication ok`);
    const attribute = 'holdfast tool crm_ticket -t main -G replication';
    expect(await until('the attribute', 20_000, () => sites.type('east', attribute))).toBe('ok\n');
    expect((await sites.status('east')).tickets).toMatchObject([{ granted: true, managedBy: 'booth' }]);
  });

  test('a planned switchover moves the service', async () => {
    await expectStarts(['west'], async () => {
      expect(await sites.follow('Switch over with booth')).toContain('ticket main is revoked\n');
    });
    await awaitSummary('east', STANDBY);
  });

  test('nothing moves while the sites reach only the arbitrator, and renewals are not audited', async () => {
    const audit = await sites.type('west', 'holdfast audit');
    await expectStarts([], async () => {
      await sites.type('west', `ip route add blackhole ${BOOTH_ADDRESSES.east}`);
      await pause(TAKEOVER_MS + 10_000);
      await sites.type('west', `ip route delete blackhole ${BOOTH_ADDRESSES.east}`);
    });
    expect(await summary('west')).toContain('OK: All 4 resources are running');
    expect(await sites.type('west', 'holdfast audit')).toBe(audit);
  });

  test('the other site takes over after a power cut, and the lost site returns on standby', async () => {
    await expectStarts(['east'], async () => {
      await Promise.all(sites.nodes('west').map((node) => sites.powerOff(node)));
      await awaitSummary('east', 'OK: All 4 resources are running');
      await Promise.all(sites.nodes('west').map((node) => sites.boot(node)));
      await awaitSummary('west', STANDBY);
    });
    expect(await sites.follow('Disaster and failback')).toContain(`leader: ${BOOTH_ADDRESSES.east}`);
  });

  test('the site keeps the ticket when the node that runs booth fails', async () => {
    const lost = await sites.boothNode('east');
    const before = starts().length;
    await sites.powerOff(lost);
    await until('booth on another node', 60_000, async () => (await sites.boothNode('east')) !== lost);
    await sites.boot(lost);
    await pause(TAKEOVER_MS);
    await awaitSummary('east', 'OK: All 4 resources are running');
    expect(starts().slice(before)).not.toContain('west');
  });

  test('a site whose booth was started by another cluster manager gets its ticket back without a restart', async () => {
    const booth = await sites.boothNode('east');
    await expectStarts([], async () => {
      // This is the state after an import: no ticket, and a daemon whose PATH leads to Pacemaker's crm_ticket.
      await booth.type('holdfast maintenance on --force');
      await booth.type('holdfast tool crm_resource -r booth-daemon --force-stop');
      await booth.type('holdfast tool crm_ticket -t main --cleanup --force');
      await booth.type('systemd-run --wait -p KillMode=none boothd daemon -c /etc/booth/booth.conf');
      await booth.type('holdfast resource refresh booth-daemon');
      await until('the warnings', 20_000, async () => {
        const codes = ((await sites.status('east')).warningDetails ?? []).map(({ code }) => code);
        return codes.includes('BOOTH_SILENT') && codes.includes('TICKET_NOT_RELEASED');
      });
      await sites.follow('Restart booth', { booth });
      await until('the grant', 30_000, async () => (await sites.status('east')).tickets?.[0]?.granted);
      await sites.follow('End maintenance mode', { booth });
      await awaitSummary('east', 'OK: All 4 resources are running');
    });
  });

  test('a site that is cut off stops the service before the other site starts it', async () => {
    await expectStarts(['west'], async () => {
      for (const node of sites.nodes('east')) await sites.network.cut(node, ['public']);
      await awaitSummary('west', 'OK: All 4 resources are running');
      for (const node of sites.nodes('east')) await sites.network.heal(node, ['public']);
      await awaitSummary('east', STANDBY);
      await pause(BOOTH_TIMES.expire * 1000);
    });
    expect(await summary('west')).toContain('OK: All 4 resources are running');
    expect(sites.observer?.holdersSince(0).size).toBeGreaterThan(1);
  });
});
