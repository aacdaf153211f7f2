import type { AgentContext } from '@holdfast/agent-sdk';

/** `unwanted` means that the resource itself is disabled or deleted, and `planned` covers all other planned work. */
export type StopCause = 'recovery' | 'unwanted' | 'planned';

const STATUS_TIMEOUT_MS = 5000;

/** Finds out from the cluster's status why a resource is being stopped. A cluster that does not answer is recovering. */
export async function findStopCause(context: AgentContext): Promise<StopCause> {
  const { code, stdout } = await context.run('crm_mon', ['--output-as=xml', '--exclude=operations'], {
    timeoutMs: Math.min(STATUS_TIMEOUT_MS, context.remainingMs / 2),
  });
  return code === 0 ? stopCauseIn(stdout, context.instance) : 'recovery';
}

/**
 * Any failure counts, because its recovery may wait for the stop that is in progress. One that the cluster has given
 * up does not, or it would end the draining of all resources for as long as it lasts.
 */
function stopCauseIn(statusXml: string, resource: string): StopCause {
  const tags = statusXml.match(/<(?:current_dc|node|resource) [^>]*>/g) ?? [];
  const has = (name: string, ...attributes: string[]) =>
    tags.some((tag) => tag.startsWith(`<${name} `) && attributes.every((each) => tag.includes(` ${each}`)));
  const isRecovering =
    !has('current_dc', 'with_quorum="true"') ||
    has('node', 'unclean="true"') ||
    has(
      'resource',
      'failed="true"',
      'active="true"',
      'managed="true"',
      'blocked="false"',
      'failure_ignored="false"',
    );
  if (isRecovering) return 'recovery';
  const isUnwanted = ['orphaned="true"', 'target_role="Stopped"'].some((each) =>
    has('resource', `id="${resource}"`, each),
  );
  return isUnwanted ? 'unwanted' : 'planned';
}
