// @module-tag soak
// @module-tag exclusive

import { describe } from 'vitest';
import { installedMachinesSkipReason, SystemdCluster } from '../../harness/containers/systemd-cluster.ts';
import { testInstalledPackage } from './installed-package.ts';

const reason = installedMachinesSkipReason();
if (reason) console.warn(`the installed package: skipped, ${reason}`);

describe.skipIf(reason)('the Debian package on fresh hosts with systemd', () => {
  testInstalledPackage(new SystemdCluster());
});
