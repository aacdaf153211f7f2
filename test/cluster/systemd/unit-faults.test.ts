// @module-tag soak
// @module-tag exclusive

import { describe, expect, test } from 'vitest';
import { until } from '../../harness/timing.ts';
import { reason, useAwkwardUnits } from './awkward-units.ts';

describe.skipIf(reason)('a systemd unit', () => {
  const { pair, log, logged, run, moveSlowly } = useAwkwardUnits();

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

  test("is not restarted by needrestart if it is the daemon's", async () => {
    const perl = `our %nrconf; do '/etc/needrestart/conf.d/holdfast.conf' or defined $nrconf{override_rc} or die;
      for my $unit (@ARGV) { print "$unit\\n" if grep { $unit =~ $_ && !$nrconf{override_rc}{$_} } keys %{$nrconf{override_rc}} }`;
    const units = ['holdfastd.service', 'holdfast-sbd.service', 'nginx.service'];
    expect(await pair.machine('m1').exec('perl', '-e', perl, ...units)).toBe(
      'holdfastd.service\nholdfast-sbd.service\n',
    );
  });
});
