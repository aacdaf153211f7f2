import {
  awaitReports,
  checkCosts,
  fetchConfiguration,
  planBetween,
  previewChange,
  redundancyWarnings,
  withoutNode,
} from '@holdfast/admin';
import type { StatusReport } from '@holdfast/client';
import { listed } from '@holdfast/health';
import type { ClusterInformation, RevisionedConfiguration } from '@holdfast/model';
import type { CostKind } from '@holdfast/replication';
import { previewLines, type TransitionPreview } from '@holdfast/what-if';
import { Flags } from '@oclif/core';
import { consentFor, unpredictable } from './confirmation.ts';
import { type ConnectionFlags, HoldfastCommand } from './holdfast-command.ts';

/** Flags shared by all commands that can start, stop or move resources. */
export interface PreviewFlags extends ConnectionFlags {
  readonly 'dry-run': boolean;
  readonly ask: boolean;
  readonly yes: boolean;
}

/** A command that affects running resources. It supports `--dry-run` and confirms disruptive actions. */
export abstract class PreviewableCommand extends HoldfastCommand {
  static override baseFlags = {
    ...HoldfastCommand.baseFlags,
    'dry-run': Flags.boolean({
      description: 'Show what would happen without changing anything',
      default: false,
      helpGroup: 'CHANGE',
    }),
    ask: Flags.boolean({
      description:
        'Require confirmation or --yes to fence a node or to stop a resource for longer than a restart',
      default: false,
      helpGroup: 'CHANGE',
    }),
    yes: Flags.boolean({ description: 'Do not ask for confirmation', default: false, helpGroup: 'CHANGE' }),
  };

  /** Reads the configuration that a change is based on. Only a dry run may get the node's own copy. */
  protected baseConfiguration(flags: PreviewFlags): Promise<RevisionedConfiguration> {
    return flags['dry-run'] ? this.reader(flags).configuration() : fetchConfiguration(this.client(flags));
  }

  /** Runs a prediction, which needs a leader. Without one, a dry run goes on with undefined. */
  protected async predict<T>(flags: PreviewFlags, prediction: () => Promise<T>): Promise<T | undefined> {
    const reader = this.reader(flags);
    if (flags['dry-run']) await reader.configuration();
    return reader.staleness ? undefined : prediction();
  }

  protected printPreview(plan: TransitionPreview | undefined, unreported: readonly string[] = []): void {
    if (plan === undefined) this.printLines(unpredictable(unreported));
    else if (plan.steps.length === 0) this.printLines('no resources would stop, start or move');
    else this.printLines('expected effects:', ...previewLines(plan).map((line) => `  ${line}`));
  }

  /** Warns about the redundancy lost while a node is down. @param way whether the node leaves or is fenced */
  protected async warnAboutNodeLoss(
    flags: PreviewFlags,
    node: string,
    way: 'left' | 'fenced',
  ): Promise<void> {
    const client = this.client(flags);
    const { forecast = [] } = await client.status();
    const bound = forecast.find(({ member }) => member === node)?.binds?.[way] ?? [];
    const isAll = bound.length === forecast.length - 1;
    const who = isAll ? 'any other node' : `${bound.length > 1 ? 'any of ' : ''}${listed(bound)}`;
    const warnings =
      bound.length > 0
        ? [`until ${node} rejoins, a failure of ${who} would leave the cluster without quorum`]
        : await redundancyWarnings(client, async () => {
            const preview = await this.predict(flags, () => previewChange(client));
            return preview && { ...preview, after: await withoutNode(preview.now, node) };
          });
    for (const warning of warnings) this.logToStderr(`warning: ${warning}`);
  }

  /**
   * Checks what an operation that is not a configuration change would cost the databases.
   * @param simulate returns the cluster state after the operation
   * @throws HoldfastError CONSENT_REQUIRED
   */
  protected async checkCosts(
    flags: PreviewFlags & { readonly accept?: readonly CostKind[] | undefined },
    { resources }: Pick<StatusReport, 'resources'>,
    simulate: (now: ClusterInformation) => Promise<ClusterInformation> | ClusterInformation,
  ): Promise<void> {
    if (this.fileOf(flags)) return;
    const client = this.client(flags);
    if (!resources.some(({ agent }) => /^ocf:holdfast:(postgres|mariadb|mysql)$/.test(agent))) return;
    const preview = await this.predict(flags, () => awaitReports(client));
    if (!preview) return;
    const costs = await checkCosts(
      client,
      { ...preview, after: await simulate(preview.now) },
      flags.accept ?? [],
    );
    for (const line of costs) this.logToStderr(`warning: ${line}`);
  }

  /**
   * Previews or confirms an operation that is not a configuration change. Returns false for a dry run, in which case
   * the caller must not proceed. @param simulate returns the cluster state after the operation @param own the
   * operation's own steps, such as the fencing itself
   * @throws HoldfastError NOT_CONFIRMED
   */
  protected async previewOrConfirm(
    flags: PreviewFlags,
    simulate: (now: ClusterInformation) => Promise<ClusterInformation> | ClusterInformation,
    own: TransitionPreview['steps'] = [],
  ): Promise<boolean> {
    const consent = this.fileOf(flags) ? undefined : consentFor(flags);
    if (!flags['dry-run'] && consent === undefined) return true;
    const partial = await this.predict(flags, () => awaitReports(this.client(flags)));
    const unreported = partial?.unreported ?? [];
    const preview = unreported.length === 0 ? partial : undefined;
    const caused = preview && (await planBetween({ now: preview.now, after: await simulate(preview.now) }));
    const plan = caused && { steps: [...own, ...caused.steps] };
    if (!flags['dry-run']) {
      await consent?.(plan, unreported);
      return true;
    }
    this.printLines('dry run: nothing was changed');
    this.printPreview(plan, unreported);
    return false;
  }
}
