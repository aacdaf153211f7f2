import { waitUntilStable } from '@holdfast/admin';
import type { ControlClient, StatusReport } from '@holdfast/client';
import { Flags } from '@oclif/core';
import { EditCommand } from './edit-command.ts';
import type { ConnectionFlags } from './holdfast-command.ts';

/** A resource command that can wait until the cluster has carried out the request. */
export abstract class ResourceCommand extends EditCommand {
  static override baseFlags = {
    ...EditCommand.baseFlags,
    wait: Flags.integer({
      description: 'Seconds to wait for completion (0: do not wait)',
      default: 60,
      min: 0,
    }),
  };

  /**
   * Returns the number of seconds to wait for completion, which is 0 for a CIB file and a dry run. A command waits even
   * if it changes nothing, because an earlier request may not have been carried out yet.
   */
  protected waitOf(flags: ConnectionFlags & { readonly wait: number; readonly 'dry-run': boolean }): number {
    return this.fileOf(flags) === undefined && !flags['dry-run'] ? flags.wait : 0;
  }

  /** Waits until a condition on a resource is met and stable. @throws HoldfastError TIMEOUT */
  protected async waitFor(
    client: ControlClient,
    waitS: number,
    resource: string,
    operation: string,
    condition: (status: StatusReport) => boolean,
  ): Promise<StatusReport> {
    return waitUntilStable(client, { resource, operation, timeoutMs: waitS * 1000, condition });
  }
}
