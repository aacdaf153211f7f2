import { type AgentContext, AgentError } from '@holdfast/agent-sdk';
import { resourceIdOf } from '@holdfast/model';

const NOT_FOUND = 105;

/**
 * Refuses to create data that the cluster knows to have existed, because its volume is probably missing. An agent that
 * is run by hand has no cluster to ask. @throws AgentError, also if the cluster does not answer
 */
export async function requireFirstStart(context: AgentContext, directory: string): Promise<void> {
  if (context.nodeName === undefined || (await recordedDirectory(context)) !== directory) return;
  throw new AgentError(
    `${directory} has no data, although it had some: mount its volume, or ` +
      `allow new data with \`holdfast configure delete ${optionOf(context)}\``,
  );
}

/** Records in the cluster that a directory has data. A failure is logged, and the next start tries again. */
export async function recordFirstStart(context: AgentContext, directory: string): Promise<void> {
  try {
    if (context.nodeName !== undefined && (await recordedDirectory(context)) !== directory)
      await context.runChecked('crm_attribute', [...placeOf(context), '--update', directory]);
  } catch (error) {
    context.log('warn', `cannot record that ${directory} has data: ${(error as Error).message}`);
  }
}

async function recordedDirectory(context: AgentContext): Promise<string | undefined> {
  const { code, stdout } = await context.run('crm_attribute', [...placeOf(context), '--query', '--quiet']);
  if (code === 0 || code === NOT_FOUND) return code === 0 ? stdout.trim() : undefined;
  throw new AgentError(`cannot read ${optionOf(context)}: crm_attribute exited with code ${code}`);
}

function placeOf(context: AgentContext): string[] {
  return ['--type', 'crm_config', '--set-name', optionOf(context), '--name', optionOf(context)];
}

function optionOf({ instance }: AgentContext): string {
  return `data-of-${resourceIdOf(instance)}`;
}
