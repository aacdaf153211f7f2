import type { FenceRun } from '@holdfast/ports';

/** Device options that the cluster manager interprets and does not pass to the agent. */
const MANAGER_OPTION =
  /^(pcmk_|CRM_meta_|crm_feature_set$|provides$|priority$|stonith-timeout$|fencing-timeout$)/;

/** Legacy placeholder (`port=dynamic`) that is replaced by the target. */
const DYNAMIC = 'dynamic';

/**
 * Builds a fence agent's stdin: one `name=value` line per option, starting with the action. The target is omitted if
 * `targetArgument` is `none` or the device sets that parameter itself. A value with a line break is rejected because it
 * could inject another option.
 */
export function fenceInput(
  run: FenceRun,
  targetArguments: readonly string[],
): string | { readonly refused: string } {
  const options: [string, string][] = [['action', run.action]];
  for (const [name, value] of Object.entries(run.parameters)) {
    if (name !== 'action' && value !== DYNAMIC && !MANAGER_OPTION.test(name)) options.push([name, value]);
  }
  const { target, targetArgument, nodeName = target } = run;
  if (target !== undefined) {
    for (const argument of targetArguments) {
      const given = run.parameters[argument];
      // `nodename` gets the node name rather than the mapped port, unless it is the device's `pcmk_host_argument`.
      const value = argument === 'nodename' && targetArgument === undefined ? nodeName : target;
      if (!given || given === DYNAMIC) options.push([argument, value ?? target]);
    }
  }
  const bad = options.find(([name, value]) => /[\r\n\0]/.test(value) || /[\s=#]/.test(name));
  if (bad !== undefined)
    return {
      refused: `option ${JSON.stringify(bad[0])} contains a character that cannot be passed to a fence agent`,
    };
  return `${options.map(([name, value]) => `${name}=${value}`).join('\n')}\n`;
}

/**
 * Returns the parameters that an agent gets unless its device sets them. `fence_scsi` calls `corosync-cmapctl` by an
 * absolute path, where there is either nothing or Corosync's own program.
 */
export function defaultParameters(
  agent: string,
  commandDirectory: string | undefined,
): Record<string, string> {
  if (agent !== 'fence_scsi' || commandDirectory === undefined) return {};
  return { corosync_cmap_path: `${commandDirectory}/corosync-cmapctl` };
}
