import {
  type CommitOptions,
  clusterTimeMs,
  DisplayReader,
  type EditResult,
  editConfiguration,
  readDuration,
  restrictStandardOutput,
  takeFlags,
} from '@holdfast/admin';
import type { ControlClient } from '@holdfast/client';
import {
  createCibFile,
  expandTags,
  fencingLevelsSection,
  fencingLossWarning,
  forceFlags,
  mapNodeArguments,
  type PcsCall,
  type PcsEdit,
  type PcsQuery,
  type PcsView,
  parsePcsArguments,
  primitivesIn,
  refuseAffected,
  resolveAgent,
  takeCibFile,
  translatePcs,
  usageError,
  useLocalAgents,
} from '@holdfast/crmsh-pcs';
import { type ConfigurationDraft, formatCib, readXml } from '@holdfast/formats';
import { HoldfastError, shortHostName } from '@holdfast/model';
import { nodeNumber } from '@holdfast/pacemaker-tools';
import { COST_KINDS } from '@holdfast/replication';
import type { PreviewStep } from '@holdfast/what-if';
import { startNodes, stopNodes } from '../cluster/start-and-stop.ts';
import { typedCommand } from '../command/command-line.ts';
import { type ChangeFlags, EditCommand } from '../command/edit-command.ts';
import { nodeResolver } from '../command/node-arguments.ts';
import { waitForEffect, waitForRemoval } from '../command/pcs-wait.ts';
import { fetchState } from '../tool/client-cluster.ts';
import { runPacemakerCommand } from '../tool/run-pacemaker-command.ts';

/** Timeout of `--wait` when no duration is given. */
const DEFAULT_WAIT_MS = 3_600_000;

/** `holdfast pcs ...` and the `pcs` program: a pcs-compatible command line. */
export class Pcs extends EditCommand {
  static override summary =
    'Run a pcs command: status, resource, stonith, constraint, property, node, cluster or config.';
  static override examples = [
    '<%= config.bin %> pcs resource create web ocf:heartbeat:nginx op monitor interval=10s',
    '<%= config.bin %> pcs constraint location web prefers n1=100',
    '<%= config.bin %> pcs -f cib.xml property set no-quorum-policy=stop',
  ];
  static override strict = false;
  static override usage = 'pcs [-f FILE] COMMAND...';

  protected override readonly hasForeignWait = true;

  override async run(): Promise<unknown> {
    const { file, rest } = takeCibFile(this.argv);
    const { flags: typed, words: written } = takeFlags(file === undefined ? rest : [...rest, '--file', file]);
    const words = await this.#withNodeNames(typed, written);
    const { options } = parsePcsArguments(words);
    const own = options.has('simulate') ? [...typed, '--dry-run'] : typed;
    if (options.has('wait') && file !== undefined) throw usageError('--wait and -f cannot be used together');
    const translation = translatePcs(own.includes('--force') ? [...words, '--force'] : words);
    if ('text' in translation) return this.printLines(translation.text);
    if ('id' in translation) return this.#query(own, translation);
    const { flags } = await this.parse(Pcs, own);
    if ('program' in translation) return this.#call(flags, translation);
    const wait = options.get('wait');
    const waitMs = wait ? readDuration('wait', wait, { min: 0 }) : undefined;
    if ('edit' in translation) {
      if (file !== undefined && !flags['dry-run']) createCibFile(file);
      return this.#edit(flags, translation, wait === undefined ? undefined : (waitMs ?? DEFAULT_WAIT_MS));
    }
    const control = { client: this.client(flags), waitMs, log: (line: string) => this.printLines(line) };
    const consent = flags.force && !flags.accept ? [`--accept=${COST_KINDS.join()}`] : [];
    if (translation.action === 'stop')
      return stopNodes(translation, control, (argv) =>
        this.#runCommand(own, { id: 'cluster:stop', argv: [...argv, ...consent] }),
      );
    if (flags['dry-run']) throw usageError('"pcs cluster start" does not accept --dry-run');
    return startNodes(translation, control);
  }

  protected override async catch(error: Error): Promise<void> {
    // Ansible's modules recognize a missing object by the wording of pcs.
    if (error instanceof HoldfastError && error.code === 'NO_SUCH_OBJECT')
      error.message = `${error.details.kind} ${error.details.id} does not exist`;
    return super.catch(error);
  }

  /** Replaces full host names by the names of their nodes. */
  async #withNodeNames(own: string[], words: string[]): Promise<string[]> {
    if (mapNodeArguments(words, shortHostName).join() === words.join()) return words;
    return mapNodeArguments(words, await nodeResolver(this.client((await this.parse(Pcs, own)).flags)));
  }

  /** Prints a query in the format of pcs. Without such a format, or with `--json`, runs the Holdfast command. */
  async #query(own: readonly string[], query: PcsQuery): Promise<unknown> {
    const { view, counts, call, members } = query;
    if (own.includes('--json')) return this.#runCommand(own, query);
    const { flags } = await this.parse(Pcs, [...own]);
    if (call) return this.#call(flags, call);
    if (query.id === 'verify' && query.argv.length === 0) await this.#warnWithoutFencing(flags);
    if (view) return this.#show(flags, view);
    if (counts) {
      const client = this.client(flags);
      const reader = this.reader(flags);
      const { information, isCurrent } = await fetchState(client, this.fileOf(flags) !== undefined);
      if (!isCurrent) {
        await reader.checkAge();
        this.logToStderr('warning: without a leader, the fail counts of other nodes are unknown');
      }
      return this.#printBlock(counts(information.status.nodes));
    }
    if (!members) return this.#runCommand(own, query);
    const client = this.client(flags);
    const [daemon, state] = await Promise.all([client.daemon(), this.reader(flags).configuration()]);
    return this.#printBlock(members(daemon, (name) => nodeNumber({ configuration: () => state }, name)));
  }

  /** pcs calls a cluster without fencing invalid. Holdfast runs one, but it does not fail over. */
  async #warnWithoutFencing(flags: ChangeFlags): Promise<void> {
    const { warningDetails = [] } = await this.client(flags).status();
    for (const { code, text } of warningDetails)
      if (code === 'NO_FENCING') this.logToStderr(`warning: ${text}`);
  }

  #runCommand(own: readonly string[], { id, argv }: PcsQuery): Promise<unknown> {
    const given = own.filter((each) => each !== '--force');
    return this.config.runCommand(id, [
      ...argv,
      ...given,
      ...(own.includes('--force') ? forceFlags(id) : []),
    ]);
  }

  /** Applies a change to the configuration. `waitMs` is the timeout of `--wait`, if that was given. */
  async #edit(flags: ChangeFlags, translation: PcsEdit, waitMs: number | undefined): Promise<EditResult> {
    const client = this.client(flags);
    const agent = await resolveAgent(client, translation.agent);
    const { done = 'done', stops = [], waitFor = [], nodes = [] } = translation;
    const named = await this.#members(flags, nodes);
    const nowMs = await clusterTimeMs(client);
    let stopped: readonly string[] = [];
    let warning: string | undefined;
    const edit = (draft: ConfigurationDraft): void => {
      const exists = (id: string): boolean => draft.find(id) !== undefined;
      stopped = expandTags(draft, stops)
        .filter(exists)
        .flatMap((id) => primitivesIn(draft, id));
      const before = draft.configuration();
      translation.edit(draft, agent, named, nowMs);
      warning = fencingLossWarning(before, draft.configuration());
    };
    const isIntended = ({ subject }: PreviewStep): boolean => stopped.includes(subject);
    if (translation.spares && !flags.force && !flags['dry-run']) {
      const { changed, plan } = await editConfiguration(client, edit, { dryRun: true });
      if (changed) refuseAffected(plan, { isIntended, spares: translation.spares });
    }
    const result = await this.change(flags, edit, { done, isIntended });
    if (warning !== undefined) this.logToStderr(`warning: ${warning}`);
    if (flags['dry-run'] || this.fileOf(flags)) return result;
    if (waitMs !== undefined)
      await waitForEffect(client, waitFor, { timeoutMs: waitMs, log: (line) => this.printLines(line) });
    else if (translation.deletes && !flags.force) await waitForRemoval(client, stopped, DEFAULT_WAIT_MS);
    return result;
  }

  /** Runs a Pacemaker-compatible command the way pcs would. @throws HoldfastError USAGE for an empty list */
  async #call(flags: ChangeFlags, { program, args, list, before, below, omits }: PcsCall): Promise<void> {
    if (flags['dry-run'] && args.some((each) => each.startsWith('--force-')))
      throw usageError('the debug commands run the agent, and do not accept --dry-run');
    const { code, stdout, stderr, isPrivate } = await runPacemakerCommand(
      program,
      args,
      flags,
      typedCommand(),
    );
    if (isPrivate) restrictStandardOutput();
    process.exitCode = code;
    if (before && code === 0) {
      // The tool has already decided whether a stale answer needs a warning.
      const quiet = { isFile: this.fileOf(flags) !== undefined, onStale: () => undefined };
      await this.#show(flags, before, new DisplayReader(this.client(flags), quiet));
    }
    const lines = stdout.split('\n').filter((line) => line !== '' && !omits?.test(line));
    if (list && code === 0 && stdout === '') {
      if (list.empty === undefined) throw usageError('no such resource');
      this.printLines(list.empty);
    } else if (below && code === 0) this.#printBlock([below, ...lines.map((line) => ` ${line}`)]);
    else if (stdout !== '') this.printLines(stdout.trimEnd());
    if (stderr !== '') this.logToStderr(stderr.trimEnd());
    if (list?.hasLevels) await this.#show(flags, fencingLevelsSection);
  }

  /** Prints a view of the configuration, using the ids that its objects have in CIB XML. */
  async #show(flags: ChangeFlags, view: PcsView, reader = this.reader(flags)): Promise<void> {
    const { configuration } = await reader.configuration();
    const status = await this.client(flags).status();
    const cib = readXml(formatCib({ header: {}, configuration, status: { nodes: [], tickets: [] } }));
    const [element] = cib.children.filter(({ name }) => name === 'configuration');
    restrictStandardOutput();
    this.#printBlock(element ? view(element, status) : []);
  }

  #printBlock(lines: readonly string[]): void {
    if (lines.length > 0) this.printLines(lines.join('\n'));
  }

  async #members(flags: ChangeFlags, nodes: readonly string[] | 'all'): Promise<readonly string[]> {
    if (nodes.length === 0) return [];
    const known = (await this.client(flags).status()).nodes.map(({ name }) => name);
    if (nodes === 'all') return known;
    const unknownNode = nodes.find((each) => !known.includes(each));
    if (unknownNode !== undefined)
      throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'node', id: unknownNode });
    return nodes;
  }

  /** In pcs, `--force` is the consent to a deletion, and to what a change costs a database. */
  protected override commitOptions(
    flags: ChangeFlags,
    isIntended?: (step: PreviewStep) => boolean,
  ): CommitOptions {
    return {
      ...super.commitOptions(flags, isIntended),
      ...(flags.force ? { allowDeletion: true, accept: COST_KINDS } : {}),
    };
  }

  protected override client(flags: ChangeFlags): ControlClient {
    return useLocalAgents(super.client(flags), this.fileOf(flags));
  }
}
