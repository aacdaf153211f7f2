import type { DevRecord } from '@holdfast/admin';
import { clientOf } from './dev-faults.ts';
import { waitUntil } from './wait-until.ts';

/** Timeout of one step, such as a join. */
export const STEP_MS = 30_000;

/** Waits until every node's daemon responds. @throws HoldfastError TIMEOUT */
export async function waitForDaemons({ members }: DevRecord, signal?: AbortSignal): Promise<void> {
  for (const member of members) {
    const operation = `the start of ${member.name}`;
    await waitUntil({ timeoutMs: STEP_MS, signal, operation }, () => clientOf(member).daemon());
  }
}

export interface FormOptions {
  readonly progress?: ((line: string) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Forms a cluster as in production: the first node bootstraps it, and the others join with one token each. */
export async function formCluster(
  { clusterName, members }: Pick<DevRecord, 'members'> & { readonly clusterName: string },
  { progress = () => undefined, signal }: FormOptions,
): Promise<void> {
  const wait = { timeoutMs: STEP_MS, signal };
  const [first, ...others] = members;
  if (!first) return;
  progress(`${first.name}: holdfast cluster init ${clusterName}`);
  await clientOf(first).init({ clusterName });
  for (const member of others) {
    const { token } = await waitUntil({ ...wait, operation: 'a join token' }, () =>
      clientOf(first).token({ name: member.name }),
    );
    progress(`${member.name}: holdfast cluster join ${token.slice(0, 12)}...`);
    await clientOf(member).join(token, { timeoutMs: STEP_MS });
  }
  await waitUntil({ ...wait, operation: 'the formation of the cluster' }, async () => {
    const status = await clientOf(first).status();
    const ready = status.nodes.filter((node) => node.state === 'online' && node.voter);
    return ready.length === members.length ? status : undefined;
  });
}
