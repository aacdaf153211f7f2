import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const PROGRAM = '#!/bin/sh\necho original\n';

/**
 * Writes original.deb and, if requested, original.rpm into a directory. Like Pacemaker's packages, they own
 * /usr/sbin/crm_mon, but they can be installed without a network. Their program prints "original".
 */
export function buildStandIns(directory: string, withRpm: boolean): void {
  const tree = join(directory, 'original');
  for (const each of ['DEBIAN', 'usr/sbin']) mkdirSync(join(tree, each), { recursive: true, mode: 0o755 });
  writeFileSync(join(tree, 'usr/sbin/crm_mon'), PROGRAM, { mode: 0o755 });
  writeFileSync(
    join(tree, 'DEBIAN/control'),
    'Package: original\nVersion: 1\nArchitecture: all\nMaintainer: test\nDescription: test\n',
  );
  execFileSync('dpkg-deb', ['--build', tree, join(directory, 'original.deb')], { stdio: 'pipe' });
  if (!withRpm) return;
  const spec = join(directory, 'original.spec');
  writeFileSync(
    spec,
    'Name: pacemaker-cli\nVersion: 1\nRelease: 1\nSummary: test\nLicense: none\nBuildArch: noarch\n%description\n' +
      `%install\ninstall -D ${tree}/usr/sbin/crm_mon %{buildroot}/usr/sbin/crm_mon\n%files\n/usr/sbin/crm_mon\n`,
  );
  const settings = [`_topdir ${tree}`, `_rpmdir ${directory}`, '_build_name_fmt original.rpm'];
  execFileSync('rpmbuild', ['-bb', ...settings.flatMap((each) => ['--define', each]), spec], {
    stdio: 'pipe',
  });
}
