// @module-tag soak
// @module-tag exclusive

import { describe, expect, test } from 'vitest';
import { until } from '../../harness/timing.ts';
import { reason, useAwkwardUnits } from './awkward-units.ts';

describe.skipIf(reason)('a systemd unit', () => {
  const { pair, log, logged, unitWarnings, run, moveSlowly } = useAwkwardUnits();

  test('that exits right after its start moves to the other node', async () => {
    const [active, other] = await run('plain');
    await active.type('rm /etc/shop.conf; systemctl kill --signal=KILL plain');
    await logged(other, 'started').finally(() => active.type('touch /etc/shop.conf'));
  });

  test('has not stopped while a process remains that systemd may not kill', async () => {
    const [active] = await run('gentle');
    await moveSlowly(active, () =>
      until('systemd to give up', 10_000, () => active.type('systemctl is-failed gentle')),
    );
  });

  test('that wraps another one stops and fails with it', async () => {
    const [active, other] = await run('shop');
    await moveSlowly(active, async () => undefined);
    await other.type('systemctl kill --signal=KILL shop@main');
    await until('a restart', 30_000, () => log().length === 4);
    expect((await pair.status()).failures).toMatchObject([
      { exitReason: expect.stringContaining('shop@main') },
    ]);
  });

  test('is stopped through re-executions of systemd', async () => {
    const [active] = await run('plain');
    await moveSlowly(active, () => active.type('systemctl daemon-reexec; systemctl daemon-reexec'));
  });

  test('that is ordered after multi-user.target moves away in a reboot', async () => {
    const [active, other] = await run('late');
    // systemd breaks a cycle at a random place, so a single reboot may succeed in spite of one.
    expect(await active.type('systemd-analyze verify --man=no multi-user.target 2>&1; true')).not.toContain(
      'cycle',
    );
    await pair.shutDown(active);
    await logged(other, 'started');
    expect(log()).toEqual([`${active.name} stopping`, `${active.name} stopped`, `${other.name} started`]);
    expect(pair.power.executed).toEqual([]);
  });

  test('whose socket is enabled gives a warning at the load, in the check and in the status', async () => {
    const m2 = pair.machine('m2');
    const warning = /the unit plain\.socket can start plain on m2.*disable --now plain\.socket/is;
    await m2.type('systemctl enable --now plain.socket');
    expect(await pair.manage(['plain'])).toMatch(warning);
    expect(await m2.type('holdfast cluster check; true')).toMatch(warning);
    const shown = await until('the warning', 30_000, async () => (await unitWarnings())[0]);
    expect(shown).toMatchObject({ nodes: ['m2'], text: expect.stringMatching(warning) });
    await m2.type('systemctl disable --now plain.socket');
    await until('the end of the warning', 30_000, async () => (await unitWarnings()).length === 0);
  });

  test("is not restarted by needrestart if it is the daemon's", async () => {
    const perl = `our %nrconf; do '/etc/needrestart/conf.d/holdfast.conf' or defined $nrconf{override_rc} or die;
      for my $unit (@ARGV) { print "$unit\\n" if grep { $unit =~ $_ && !$nrconf{override_rc}{$_} } keys %{$nrconf{override_rc}} }`;
    const units = ['holdfastd.service', 'holdfast-sbd.service', 'nginx.service'];
    expect(await pair.machine('m1').exec('perl', '-e', perl, ...units)).toBe(
      'holdfastd.service\nholdfast-sbd.service\n',
    );
  });
});
