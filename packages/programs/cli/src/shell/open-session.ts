import { spawnSync } from 'node:child_process';
import {
  advisedActions,
  agentFindings,
  commitDraft,
  DisplayReader,
  describeStaleness,
  editText,
  fetchConfiguration,
  type ProposedChange,
  readInput,
  refuseReplacedSecrets,
  restrictStandardOutput,
  secretParameters,
  writePrivateFile,
} from '@holdfast/admin';
import type { ControlClient } from '@holdfast/client';
import { shadowFile } from '@holdfast/crmsh-pcs';
import { HoldfastError, withoutSecrets } from '@holdfast/model';
import { consentFor, deletionConsent } from '../command/confirmation.ts';
import { createClient } from '../command/create-client.ts';
import { knownNames } from '../complete/known-names.ts';
import type { ShellHost } from './shell-host.ts';
import { ShellSession } from './shell-session.ts';

/** The session options that differ between a terminal and a script. */
export interface ShellSessionOptions
  extends Pick<ShellHost, 'initialShadow' | 'confirm' | 'isScript' | 'print' | 'warn'> {
  /** Runs a `holdfast` command by its id. @param file the shadow CIB file to operate on, if any */
  readonly run: (
    id: string,
    argv: readonly string[],
    file: string | undefined,
    change?: ProposedChange,
  ) => Promise<void>;
  /** Whether a commit that stops resources needs confirmation. False for a CIB file. */
  readonly asks: boolean;
  /** Whether the client operates on a CIB file. @default false */
  readonly isFile?: boolean;
  /** The source of agent metadata if the client operates on a CIB file, which has none. */
  readonly describeAgents?: ControlClient['describeAgents'];
}

/** Opens a shell session on a cluster or a CIB file. @throws HoldfastError any error from the cluster */
export async function openSession(
  original: ControlClient,
  { asks, isFile, describeAgents, run, ...options }: ShellSessionOptions,
): Promise<ShellSession> {
  let file: string | undefined;
  let client = original;
  const use = (shadow: string | undefined): void => {
    file = shadow === undefined ? undefined : shadowFile(shadow);
    client = file === undefined ? original : createClient({ file });
  };
  use(options.initialShadow);
  const { cluster } = await client.status();
  const agentSource = describeAgents ? { describeAgents } : original;
  const simulate = async (argv: readonly string[], pending: ProposedChange | undefined): Promise<void> => {
    if (file === undefined) return run('simulate', argv, undefined, pending);
    if (await isReachable(original)) {
      const after = pending?.after ?? (await fetchConfiguration(client)).configuration;
      return run('simulate', argv, undefined, { after });
    }
    options.warn?.('warning: no daemon responds, so this does not show the effects on the cluster');
    return run('simulate', argv, file, pending);
  };
  return new ShellSession({
    ...options,
    clusterName: cluster.name,
    use,
    // Shadow CIBs are created from and committed to the original target, never the current shadow.
    run: (id, argv, pending) =>
      id === 'simulate' ? simulate(argv, pending) : run(id, argv, id === 'configure:copy' ? undefined : file),
    shown: async (configuration) => {
      if (process.stdout.isTTY)
        return withoutSecrets(configuration, await secretParameters(client, configuration));
      restrictStandardOutput();
      return configuration;
    },
    secrets: (...configurations) => secretParameters(client, ...configurations),
    refuseReplacedSecrets: async (before, after) => {
      // A file has no history.
      if (!isFile && file === undefined) await refuseReplacedSecrets(client, before, after);
    },
    fetch: () => fetchConfiguration(client),
    fetchForDisplay: async () => {
      const reader = new DisplayReader(client, {
        isFile: isFile === true || file !== undefined,
        onStale: (stale) => (options.warn ?? options.print)(`warning: ${describeStaleness(stale)}`),
      });
      return { base: await reader.configuration(), isStale: reader.staleness !== undefined };
    },
    nodes: async () => (await client.status()).nodes,
    commit: (base, draft, force) => {
      const consent =
        asks && file === undefined
          ? consentFor({ ask: false, yes: false, confirm: options.confirm })
          : undefined;
      const deletion = deletionConsent(force || !asks || file !== undefined, options.confirm);
      const costs = force || isFile === true || file !== undefined ? {} : { accept: [] };
      return commitDraft(client, base, draft, {
        force,
        ...deletion,
        ...costs,
        ...(consent ? { consent } : {}),
      });
    },
    agents: (configuration) => agentFindings(agentSource, configuration),
    advice: (agent) => advisedActions(agentSource, agent),
    get names() {
      return knownNames(client);
    },
    read: readInput,
    write: writePrivateFile,
    filter: filterText,
    edit: editText,
  });
}

async function isReachable(client: ControlClient): Promise<boolean> {
  try {
    await client.status();
    return true;
  } catch (error) {
    if (error instanceof HoldfastError && error.code === 'NOT_CONNECTED') return false;
    throw error;
  }
}

function filterText(command: string, text: string): string {
  const { status, stdout, stderr, error } = spawnSync('/bin/sh', ['-c', command], {
    input: text,
    encoding: 'utf8',
  });
  if (status === 0) return stdout;
  // If there is an exit status, `error` only means that the filter did not read all of its input.
  const exitReason = status === null ? (error?.message ?? 'killed by a signal') : `exit status ${status}`;
  const problem = stderr?.trim() || exitReason;
  throw new HoldfastError('USAGE', { problem: `the filter "${command}" failed: ${problem}` });
}
