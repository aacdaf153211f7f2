import { waitUntilStable } from '@holdfast/admin';
import type { ControlClient, StatusReport } from '@holdfast/client';
import { waitFlag } from './duration-flag.ts';
import { EditCommand } from './edit-command.ts';
import type { WaitFlags } from './holdfast-command.ts';

/** How long a resource command waits without `--wait`. Milliseconds. */
export const RESOURCE_WAIT_MS = 60_000;

/** A command that by default waits until one resource has reached a state. It calls `commit` and then `waitFor`. */
export abstract class ResourceCommand extends EditCommand {
  static override baseFlags = {
    ...EditCommand.baseFlags,
    wait: waitFlag('How long to wait (default: 1min)'),
  };

  protected override waitOf(flags: WaitFlags): number {
    return super.waitOf({ ...flags, wait: flags.wait ?? RESOURCE_WAIT_MS });
  }

  /** Waits until a condition on a resource is met and stable. @throws HoldfastError WAIT_FAILED, TIMEOUT */
  protected async waitFor(
    client: ControlClient,
    timeoutMs: number,
    resource: string,
    operation: string,
    condition: (status: StatusReport) => boolean,
  ): Promise<StatusReport> {
    const status = await waitUntilStable(client, { resource, operation, timeoutMs, condition });
    await this.warnOfKills(client);
    return status;
  }
}
