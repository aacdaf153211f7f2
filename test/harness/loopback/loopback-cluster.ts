import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  type DevCluster,
  type DevClusterOptions,
  startDevCluster,
} from '../../../packages/lab/src/dev-cluster.ts';
import { ROOT } from '../paths.ts';
import { OWN_PORT } from './loopback-addresses.ts';

/** Starts a cluster of real daemons on loopback addresses for one test file. Does not need root. */
export async function startLoopbackCluster(
  options: Partial<DevClusterOptions> = {},
): Promise<DevCluster & { readonly directory: string }> {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-loopback-'));
  const cluster = await startDevCluster({ root: ROOT, directory, httpPort: OWN_PORT, ...options });
  return {
    ...cluster,
    directory,
    stop: async () => {
      await cluster.stop();
      if (!process.env.HOLDFAST_KEEP) rmSync(directory, { recursive: true, force: true });
    },
  };
}
