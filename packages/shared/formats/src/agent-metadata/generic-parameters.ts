import { PCMK_PARAMETERS, SETTINGS } from '@holdfast/model';
import type { Named } from './suggest-name.ts';

/** Parameters that every OCF agent accepts, through the shell library or the cluster manager. */
const OCF_PARAMETERS = new Set(['trace_ra', 'trace_file', 'OCF_CHECK_LEVEL', 'crm_feature_set']);

/** Fence device options that the cluster interprets itself, for any agent (pacemaker-fenced(7)). */
const FENCE_OPTIONS: readonly Named[] = PCMK_PARAMETERS.filter((name) => !SETTINGS.device.get(name)).map(
  (name) => ({ name, shortText: '' }),
);

/** Fence device options from other Pacemaker versions. */
const LEGACY_FENCE_OPTIONS = new Set(['stonith-timeout', 'priority', 'provides']);

/** Fence agent arguments that name the target. The cluster sets them. */
export const TARGET_ARGUMENTS: ReadonlySet<string> = new Set(['port', 'plug', 'nodename']);

/** Returns whether a parameter is valid for every agent of a class, regardless of its metadata. */
export function isGenericParameter(agentClass: string, name: string): boolean {
  if (agentClass !== 'stonith') return OCF_PARAMETERS.has(name) || name.startsWith('CRM_meta_');
  return LEGACY_FENCE_OPTIONS.has(name) || PCMK_PARAMETERS.includes(name);
}

/** Returns the parameters that all agents of a class accept, for suggestions. */
export function genericParameters(agentClass: string): readonly Named[] {
  return agentClass === 'stonith' ? FENCE_OPTIONS : [];
}
