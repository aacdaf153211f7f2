import type { ControlClient } from '@holdfast/client';
import { HoldfastError, resolveNodeName, shortHostName } from '@holdfast/model';

/** The flags that name existing nodes, by command. An argument called `node` does so in every command. */
const NODE_FLAGS: Readonly<Record<string, readonly string[]>> = {
  'cluster:check': ['fence'],
  'cluster:recover': ['survivor'],
  'db:switchover': ['to'],
  history: ['node'],
  simulate: ['node-up', 'node-down', 'node-fail'],
};

type Values = Record<string, unknown>;

/** Returns a function that gives the name of the node to which a host name refers, or else that host name. */
export async function nodeResolver(client: ControlClient): Promise<(written: string) => string> {
  const names = await client.status().then(
    ({ nodes }) => nodes.map(({ name }) => name),
    async (error: unknown) => {
      if (!(error instanceof HoldfastError)) throw error;
      // Some commands work without a daemon. The others report its absence themselves.
      const { configuredName } = await import('../cluster/daemon-settings-file.ts');
      return [configuredName() ?? []].flat();
    },
  );
  return (written) => resolveNodeName(names, written) ?? written;
}

/** Replaces the full host names in a parsed command line by the names of their nodes. */
export async function resolveNodeArguments(
  id: string,
  { args, flags }: { readonly args: Values; readonly flags: Values },
  connect: () => ControlClient,
): Promise<void> {
  // A simulated file has nodes of its own.
  const names = id === 'simulate' && Object.values(args).some(Boolean) ? [] : (NODE_FLAGS[id] ?? []);
  const isFull = (value: unknown) => typeof value === 'string' && shortHostName(value) !== value;
  for (const [values, key] of [[args, 'node'] as const, ...names.map((name) => [flags, name] as const)]) {
    const value = values[key];
    if (![value].flat().some(isFull)) continue;
    const resolve = await nodeResolver(connect());
    values[key] = Array.isArray(value) ? value.map(resolve) : resolve(String(value));
  }
}
