import { checkAgents, knownAgents } from '@holdfast/formats';
import { type Configuration, type Finding, HoldfastError, namedAgents } from '@holdfast/model';
import type { AgentsReport, AgentsRequest, ApiRequest, ApiResponse, PreviewAnswer } from '@holdfast/protocol';
import { errorResponse } from '@holdfast/protocol';

/** Surroundings of the check. */
export interface ChangeCheckHost {
  request(request: ApiRequest): Promise<ApiResponse>;
  agents(request: AgentsRequest): Promise<AgentsReport>;
}

/**
 * The answer to the dry run of a change that can be made: refused if agents say that it cannot work, as the commands
 * refuse it, else with their warnings.
 * @param answer what the leader says to the change itself
 */
export async function withAgentCheck(
  host: ChangeCheckHost,
  change: unknown,
  answer: ApiResponse,
): Promise<ApiResponse> {
  if (!answer.ok) return answer;
  const preview = await host.request({ kind: 'preview', change });
  // A leader of an earlier version cannot tell.
  if (!preview.ok) return answer;
  const { now, after } = preview.value as PreviewAnswer;
  const before: Configuration = now.configuration;
  const next: Configuration = { ...before, ...after?.configuration };
  const { descriptions = [] } = await host.agents({ agents: [...namedAgents(next).keys()], describe: true });
  const known = knownAgents(descriptions);
  const old = new Set(checkAgents(before, known).map(({ problem }) => problem));
  const found = checkAgents(next, known).filter(({ problem }) => !old.has(problem));
  const problems = (level: Finding['level']): string[] =>
    found.filter((each) => each.level === level).map(({ problem }) => problem);
  const errors = problems('error');
  if (errors.length > 0)
    return errorResponse(
      new HoldfastError('AGENT_REFUSES', { problem: errors.join('; '), count: errors.length }),
    );
  return { ok: true, value: { ...(answer.value as object), warnings: problems('warning') } };
}
