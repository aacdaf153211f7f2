import { fetchConfiguration, waitForStatus } from '@holdfast/admin';
import {
  type ControlClient,
  type StatusReport,
  type StoreTrialRequest,
  type StoreTrialsReport,
  warningsOf,
} from '@holdfast/client';
import { listed } from '@holdfast/health';
import { EXIT, HoldfastError } from '@holdfast/model';
import { Args, Flags } from '@oclif/core';
import { type ChangeFlags, EditCommand } from '../../command/edit-command.ts';
import { readKey } from '../../witness/read-access-key.ts';
import { configuredObjectStore, setObjectStore } from '../../witness/witness-options.ts';

/** Time for the leader to check the object store and commit a voter list that includes the store. Milliseconds. */
const ACTIVATION_TIMEOUT_MS = 20_000;

interface WitnessResult extends Partial<StoreTrialsReport> {
  /** URL of the object store; null if no witness object is configured. */
  readonly store: string | null;
  /** Whether the witness object currently acts as the tiebreaker between the two voters. */
  readonly decides: boolean;
}

export class ClusterTiebreaker extends EditCommand {
  static override summary = 'Set, test or remove the S3 tiebreaker of a two-node cluster.';
  static override description =
    'The S3 tiebreaker decides which node continues when the two nodes lose contact. Before it is set, both nodes ' +
    'test the object store: it must respond, accept the access key, and refuse to create an object that already ' +
    'exists. With --dry-run, nothing is set.\n\n' +
    'Without STORE, the command shows and tests the configured object store, and exits with 1 if a node cannot use ' +
    'it. To add a witness node instead, use "cluster token --witness".';
  static override examples = [
    '<%= config.bin %> cluster tiebreaker "s3://BUCKET/FOLDER?region=REGION" --key-file FILE',
    '<%= config.bin %> cluster tiebreaker https://HOST/BUCKET/FOLDER --key-file -',
    '<%= config.bin %> cluster tiebreaker',
    '<%= config.bin %> cluster tiebreaker --remove',
  ];
  static override args = {
    store: Args.string({
      description: 'URL of a bucket and key prefix (FOLDER) in an S3-compatible object store',
      ignoreStdin: true,
    }),
  };
  static override flags = {
    'key-file': Flags.string({
      helpValue: 'FILE',
      description:
        'File with the access key ID and its secret, or "-" for standard input (default: keep the current key)',
    }),
    remove: Flags.boolean({
      description: 'Remove the S3 tiebreaker and its access key from the configuration',
      default: false,
    }),
  };

  override async run(): Promise<WitnessResult> {
    const { args, flags } = await this.parse(ClusterTiebreaker);
    const path = this.fileOf(flags);
    if (path !== undefined) throw new HoldfastError('NEEDS_CLUSTER', { problem: 'an S3 tiebreaker', path });
    const { 'key-file': source, remove } = flags;
    if (remove && (args.store !== undefined || source !== undefined))
      throw new HoldfastError('USAGE', { problem: '--remove cannot be used with STORE or --key-file' });
    const client = this.client(flags);
    const isShown = !remove && args.store === undefined && source === undefined;
    const { configuration } = await (isShown
      ? this.reader(flags).configuration()
      : fetchConfiguration(client));
    const known = configuredObjectStore(configuration);
    if (remove) return this.#remove(flags);
    if (isShown) return this.#show(client, known);
    const store = args.store?.trim() ?? known?.store;
    if (store === undefined)
      throw new HoldfastError('USAGE', {
        problem: '--key-file requires STORE, because no S3 tiebreaker is configured',
      });
    return this.#set(flags, { ...known, store, ...(source === undefined ? {} : await readKey(source)) });
  }

  async #remove(flags: ChangeFlags): Promise<WitnessResult> {
    const done =
      'removed the S3 tiebreaker: if two nodes lose contact, ' +
      'neither continues until the other is fenced or confirmed off';
    await this.change(flags, (draft) => setObjectStore(draft, undefined), done);
    return { store: null, decides: false };
  }

  async #show(client: ControlClient, known: StoreTrialRequest | undefined): Promise<WitnessResult> {
    if (known === undefined) {
      this.printLines(
        'No S3 tiebreaker is configured. To set one: holdfast cluster tiebreaker STORE --key-file FILE',
        'A witness node is a different kind of tiebreaker. To add one: holdfast cluster token --witness',
      );
      return { store: null, decides: false };
    }
    const { store, keyId } = known;
    this.printLines(`${store}${keyId === undefined ? ', no access key' : `, access key ${keyId}`}`);
    const report = await client.tryWitnessStore(known);
    this.#printHealthChecks(report);
    if (report.trials.some(({ problem }) => problem !== null)) process.exitCode = EXIT.error;
    const status = await client.status();
    this.printLines(describeTiebreaker(status, store, report));
    return { store, decides: status.votes.object === store, ...report };
  }

  /** @throws HoldfastError WITNESS_REFUSED */
  async #set(flags: ChangeFlags, wanted: StoreTrialRequest): Promise<WitnessResult> {
    const { store } = wanted;
    const client = this.client(flags);
    const report = await client.tryWitnessStore(wanted);
    const refused = report.trials.filter(({ problem }) => problem !== null);
    if (refused.length > 0) {
      const problem = refused.map((each) => `${each.node}: ${each.problem}`).join('; ');
      throw new HoldfastError('WITNESS_REFUSED', { store, problem });
    }
    this.#printHealthChecks(report);
    await this.change(flags, (draft) => setObjectStore(draft, wanted), 'configured the S3 tiebreaker');
    const status = flags['dry-run'] ? await client.status() : await waitForTiebreaker(client, store);
    if (!flags['dry-run']) this.printLines(describeTiebreaker(status, store, report));
    return { store, decides: status.votes.object === store, ...report };
  }

  #printHealthChecks({ trials, unheard }: StoreTrialsReport): void {
    for (const { node, problem, tookMs } of trials)
      this.printLines(
        problem === null
          ? `${node}: can use the object store (${tookMs} ms)`
          : `${node}: CANNOT use the object store: ${problem}`,
      );
    for (const node of unheard) this.printLines(`${node}: unknown (the node did not respond)`);
  }
}

/** Waits until the witness object is in effect. On timeout, returns the latest status, which has the reason. */
async function waitForTiebreaker(client: ControlClient, store: string): Promise<StatusReport> {
  const isOver = ({ votes, nodes }: StatusReport) =>
    votes.object === store || votersOf({ nodes }).length !== 2;
  const options = {
    timeoutMs: ACTIVATION_TIMEOUT_MS,
    operation: 'S3 tiebreaker activation',
    problem: () => '',
  };
  try {
    return await waitForStatus(client, isOver, options);
  } catch (error) {
    if (error instanceof HoldfastError && error.code === 'TIMEOUT') return client.status();
    throw error;
  }
}

function votersOf({ nodes }: Pick<StatusReport, 'nodes'>): string[] {
  return nodes.filter(({ voter }) => voter).map(({ name }) => name);
}

function describeTiebreaker(status: StatusReport, store: string, { trials }: StoreTrialsReport): string {
  const voters = votersOf(status);
  const able = trials.filter(({ problem }) => problem === null).map(({ node }) => node);
  if (status.votes.object === store) {
    if (able.length === 0)
      return 'The S3 tiebreaker is unusable: if the nodes lose contact, neither takes over.';
    if (able.length < trials.length)
      return `If the nodes lose contact now, only ${listed(able)} can continue.`;
    return `The S3 tiebreaker decides which node continues if ${listed(voters)} lose contact.`;
  }
  if (voters.length !== 2)
    return `The S3 tiebreaker is inactive: it requires exactly two voters, and the cluster has ${voters.length}.`;
  const warning = warningsOf(status).find(({ code }) => code.startsWith('WITNESS_OBJECT_'))?.text;
  return warning ?? 'The S3 tiebreaker is not active yet: see holdfast status.';
}
