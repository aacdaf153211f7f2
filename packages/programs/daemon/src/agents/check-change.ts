import { checkAgents, knownAgents, unreadableAgentWarning } from '@holdfast/formats';
import {
  type Configuration,
  type Finding,
  HoldfastError,
  namedAgents,
  validateConfiguration,
} from '@holdfast/model';
import {
  type AgentsReport,
  type AgentsRequest,
  type ApiRequest,
  type ApiResponse,
  errorResponse,
  type PreviewAnswer,
} from '@holdfast/protocol';

/** The node operations that the agent check needs. */
export interface ChangeCheckHost {
  request(request: ApiRequest): Promise<ApiResponse>;
  readonly services: { readonly agents: { ofCluster(request: AgentsRequest): Promise<AgentsReport> } };
}

/**
 * Adds agent validation to the response of a successful dry run. Like the CLI, it fails if the agents' metadata shows
 * that the change cannot work, and otherwise adds the warnings that the CLI would print.
 * @param response the leader's response to the dry run
 */
export async function withAgentCheck(
  host: ChangeCheckHost,
  change: unknown,
  response: ApiResponse,
): Promise<ApiResponse> {
  if (!response.ok) return response;
  const preview = await host.request({ kind: 'preview', change });
  // Skip the agent check if there is no preview, as during an election.
  if (!preview.ok) return response;
  const { now, after } = preview.value as PreviewAnswer;
  const before: Configuration = now.configuration;
  const next: Configuration = { ...before, ...after?.configuration };
  const users = namedAgents(next);
  const { descriptions = [], unreadable = [] } = await host.services.agents.ofCluster({
    agents: [...users.keys()],
    describe: true,
  });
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
  const oldUsers = namedAgents(before);
  const unchecked = unreadable
    .filter(({ agent }) => !oldUsers.has(agent))
    .map((each) => unreadableAgentWarning(`${users.get(each.agent)}`, each));
  const stored = new Set(validateConfiguration(before).warnings.map(({ problem }) => problem));
  const general = validateConfiguration(next).warnings.flatMap(({ problem }) =>
    stored.has(problem) ? [] : problem,
  );
  const warnings = [...general, ...unchecked, ...problems('warning')];
  return { ok: true, value: { ...(response.value as object), warnings } };
}
