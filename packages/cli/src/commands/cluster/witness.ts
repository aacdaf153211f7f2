import { fetchConfiguration, waitForStatus } from '@holdfast/admin';
import {
  type ControlClient,
  listed,
  type StatusReport,
  type StoreTrialRequest,
  type StoreTrialsReport,
  warningsOf,
} from '@holdfast/client';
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

/** `holdfast cluster witness [STORE]`. */
export class ClusterWitness extends EditCommand {
  static override summary = 'Let an object in a store decide when two machines lose each other.';
  static override description =
    'Both machines try the store before it is set: it has to answer, to take the key, and to refuse to create what ' +
    'exists. With --dry-run nothing is set. Without a store it shows the one that is set, and tries it; the exit code is ' +
    '1 when a machine cannot use it.';
  static override examples = [
    '<%= config.bin %> cluster witness "s3://BUCKET/FOLDER?region=REGION" --key-file FILE',
    '<%= config.bin %> cluster witness https://HOST/BUCKET/FOLDER --key-file -',
    '<%= config.bin %> cluster witness',
    '<%= config.bin %> cluster witness --remove',
  ];
  static override args = {
    store: Args.string({ description: 'folder in an object store', ignoreStdin: true }),
  };
  static override flags = {
    'key-file': Flags.string({
      description:
        'file with the id of the access key and its secret; "-": standard input. Without it the key that is set stays',
    }),
    remove: Flags.boolean({ description: 'do without the object, and forget its key', default: false }),
  };

  override async run(): Promise<WitnessResult> {
    const { args, flags } = await this.parse(ClusterWitness);
    const path = this.fileOf(flags);
    if (path !== undefined) throw new HoldfastError('NEEDS_CLUSTER', { problem: 'a witness object', path });
    const { 'key-file': source, remove } = flags;
    if (remove && (args.store !== undefined || source !== undefined))
      throw new HoldfastError('USAGE', { problem: '--remove goes with neither a store nor a key' });
    const client = this.client(flags);
    const known = configuredObjectStore((await fetchConfiguration(client)).configuration);
    if (remove) return this.#remove(flags);
    if (args.store === undefined && source === undefined) return this.#show(client, known);
    const store = args.store?.trim() ?? known?.store;
    if (store === undefined) throw new HoldfastError('USAGE', { problem: 'there is no store for this key' });
    return this.#set(flags, { ...known, store, ...(source === undefined ? {} : await readKey(source)) });
  }

  async #remove(flags: ChangeFlags): Promise<WitnessResult> {
    const done =
      'there is no witness object: of two machines neither goes on without a proof that the other is off';
    await this.change(flags, (draft) => setObjectStore(draft, undefined), done);
    return { store: null, decides: false };
  }

  async #show(client: ControlClient, known: StoreTrialRequest | undefined): Promise<WitnessResult> {
    if (known === undefined) {
      this.printLines(
        'There is no witness object. To set one: holdfast cluster witness STORE --key-file FILE',
      );
      return { store: null, decides: false };
    }
    const { store, keyId } = known;
    this.printLines(`${store}${keyId === undefined ? ', without a key' : `, key ${keyId}`}`);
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
    await this.change(flags, (draft) => setObjectStore(draft, wanted), 'the store is set');
    const status = flags['dry-run'] ? await client.status() : await waitForTiebreaker(client, store);
    if (!flags['dry-run']) this.printLines(describeTiebreaker(status, store, report));
    return { store, decides: status.votes.object === store, ...report };
  }

  #printHealthChecks({ trials, unheard }: StoreTrialsReport): void {
    for (const { node, problem, tookMs } of trials)
      this.printLines(
        problem === null ? `${node}: can use it (${tookMs} ms)` : `${node}: can NOT use it: ${problem}`,
      );
    for (const node of unheard) this.printLines(`${node}: has not answered, so that nobody knows`);
  }
}

/** Waits until the witness object is in effect. On timeout, returns the latest status, which has the reason. */
async function waitForTiebreaker(client: ControlClient, store: string): Promise<StatusReport> {
  const isOver = ({ votes, nodes }: StatusReport) =>
    votes.object === store || votersOf({ nodes }).length !== 2;
  const options = { timeoutMs: ACTIVATION_TIMEOUT_MS, operation: 'the witness object', problem: () => '' };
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
      return 'It decides nothing now: if the machines lose each other, neither takes over.';
    if (able.length < trials.length)
      return `If the machines lose each other now, only ${listed(able)} can go on.`;
    return `It decides when ${listed(voters)} lose each other.`;
  }
  if (voters.length !== 2)
    return `It decides nothing now: it counts with two votes, and there are ${voters.length}.`;
  const warning = warningsOf(status).find(({ code }) => code.startsWith('WITNESS_OBJECT_'))?.text;
  return warning ?? 'It does not count yet: see holdfast status.';
}
