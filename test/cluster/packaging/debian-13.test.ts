// @module-tag soak
// @module-tag exclusive

import { beforeAll, describe } from 'vitest';
import { buildDebianRoot, debianRoot } from '../../harness/containers/debian-root.ts';
import { installedMachinesSkipReason, SystemdCluster } from '../../harness/containers/systemd-cluster.ts';
import { testInstalledPackage } from './installed-package.ts';

const RELEASE = 'trixie';
const DOWNLOAD_MS = 1_800_000;

const reason = installedMachinesSkipReason();
if (reason) console.warn(`the package on Debian 13: skipped, ${reason}`);

describe.skipIf(reason)('the Debian package on a minimal Debian 13', () => {
  beforeAll(() => buildDebianRoot(RELEASE), DOWNLOAD_MS);
  testInstalledPackage(new SystemdCluster(undefined, debianRoot(RELEASE)));
});
