import { editConfiguration, isFullyRunning, isPromoted, mayStartAgain, TemporaryStop } from '@holdfast/admin';
import { ConfigurationDraft, commandTarget, setResourceValue } from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';
import type { PreviewStep } from '@holdfast/what-if';
import { Args } from '@oclif/core';
import type { ChangeFlags } from '../../command/edit-command.ts';
import { exitFor, orInterrupted } from '../../command/interruption.ts';
import { RESOURCE_WAIT_MS, ResourceCommand } from '../../command/resource-command.ts';

/** How much longer than the wait timeout the temporary stop lasts. Milliseconds. */
const MARGIN_MS = 30_000;

export class ResourceRestart extends ResourceCommand {
  static override summary = 'Stop a resource and start it again.';
  static override description =
    'If the command is interrupted, the cluster starts the resource again, at most 30 seconds after the --wait ' +
    'timeout. For a resource that had a promoted instance, the restart is complete once an instance is promoted ' +
    'again.';
  static override examples = ['<%= config.bin %> resource restart web'];
  static override args = { id: Args.string({ description: 'Resource ID', required: true }) };

  override async run(): Promise<{ restarted: string }> {
    const { args, flags } = await this.parse(ResourceRestart);
    const client = this.client(flags);
    const path = this.fileOf(flags);
    if (path !== undefined) throw new HoldfastError('NEEDS_CLUSTER', { problem: 'a restart', path });
    const waitMs = flags.wait || RESOURCE_WAIT_MS;
    const draft = new ConfigurationDraft((await this.baseConfiguration(flags)).configuration);
    const target = commandTarget(draft, args.id);
    if (flags['dry-run']) {
      await this.#previewRestart(flags, target);
      return { restarted: '' };
    }
    const wasPromoted = isPromoted(await client.status(), args.id);
    const stop = new TemporaryStop(client, target);
    const signal = await orInterrupted(async () => {
      await stop.begin(waitMs + MARGIN_MS);
      await this.waitFor(client, waitMs, args.id, `stopping ${args.id}`, (status) =>
        mayStartAgain(status, args.id),
      );
      this.printLines(`${args.id} is stopped`);
    }).finally(() =>
      stop.release().catch((error) => {
        this.logToStderr(`${args.id} ${stop.unreleasedOutcome}`);
        throw error;
      }),
    );
    if (signal !== undefined) {
      this.logToStderr(`interrupted: ${args.id} will start again`);
      exitFor(signal);
    }
    await this.waitFor(
      client,
      waitMs,
      args.id,
      `waiting for ${args.id} to start`,
      (status) => isFullyRunning(status, args.id) && (!wasPromoted || isPromoted(status, args.id)),
    );
    this.printLines(`${args.id} is running`);
    return { restarted: args.id };
  }

  /** Previews the restart as a stop, but shows each stop as a restart, since dependents start again too. */
  async #previewRestart(flags: ChangeFlags, target: string): Promise<void> {
    const { plan } = await editConfiguration(
      this.client(flags),
      (draft) => setResourceValue(draft, target, 'meta', 'target-role', 'Stopped'),
      { dryRun: true, reader: this.reader(flags) },
    );
    const steps = plan?.steps.map((step): PreviewStep => {
      const { kind, subject, from } = step;
      return kind === 'stop' && from ? { kind: 'restart', subject, to: from, hurts: false } : step;
    });
    this.printLines('nothing was applied');
    this.printPreview(steps && { steps });
  }
}
