import type { Named } from './suggest-name.ts';

/** Parameters that every OCF agent accepts, through the shell library or the cluster manager. */
const OCF_PARAMETERS = new Set(['trace_ra', 'trace_file', 'OCF_CHECK_LEVEL', 'crm_feature_set']);

const FENCE_ACTIONS = ['reboot', 'off', 'on', 'list', 'monitor', 'status'];

/** Fence device options that the cluster interprets itself, for any agent (pacemaker-fenced(7)). */
const FENCE_OPTIONS: readonly Named[] = [
  'pcmk_host_argument',
  'pcmk_host_map',
  'pcmk_host_list',
  'pcmk_host_check',
  'pcmk_delay_max',
  'pcmk_delay_base',
  'pcmk_action_limit',
  ...FENCE_ACTIONS.flatMap((action) =>
    ['action', 'timeout', 'retries'].map((option) => `pcmk_${action}_${option}`),
  ),
].map((name) => ({ name, shortText: '' }));

/** Fence device options from other Pacemaker versions. Some have no effect, but none is reported as an error. */
const LEGACY_FENCE_OPTIONS = new Set([
  'pcmk_arg_map',
  'pcmk_poweroff_action',
  'pcmk_list_cmd',
  'pcmk_monitor_cmd',
  'pcmk_status_cmd',
  'stonith-timeout',
  'priority',
  'provides',
]);

/** Fence agent arguments that name the target. The cluster sets them. */
export const TARGET_ARGUMENTS: ReadonlySet<string> = new Set(['port', 'plug', 'nodename']);

/** Returns whether a parameter is valid for every agent of a class, regardless of its metadata. */
export function isGenericParameter(agentClass: string, name: string): boolean {
  if (agentClass !== 'stonith') return OCF_PARAMETERS.has(name) || name.startsWith('CRM_meta_');
  return LEGACY_FENCE_OPTIONS.has(name) || FENCE_OPTIONS.some((each) => each.name === name);
}

/** Returns the parameters that all agents of a class accept, for suggestions. */
export function genericParameters(agentClass: string): readonly Named[] {
  return agentClass === 'stonith' ? FENCE_OPTIONS : [];
}
