import type { AgentDescription, AgentsReport, AgentsRequest, UnreadableAgent } from '@holdfast/protocol';
import { isStringArray, malformed, readPeerObject } from '../member/peer-json.ts';

const MAX_AGENTS = 1000;

/** Decodes a peer's request on the agents protocol. @throws HoldfastError FRAME_MALFORMED */
export function decodeAgentsRequest(bytes: Uint8Array): AgentsRequest {
  const { agents, describe, check } = readPeerObject(bytes);
  if (!isStringArray(agents) || agents.length > MAX_AGENTS) throw malformed('expected a list of agent names');
  return { agents, describe: describe === true, check: check === true };
}

/** Decodes a peer's response. @throws HoldfastError FRAME_MALFORMED */
export function decodeAgentsReport(bytes: Uint8Array): AgentsReport {
  const { node, missing, descriptions, unreadable } = readPeerObject(bytes);
  if (typeof node !== 'string' || !isStringArray(missing)) throw malformed('not an agent report');
  return {
    node,
    missing,
    ...(Array.isArray(descriptions) && { descriptions: descriptions.filter(isDescription) }),
    ...(Array.isArray(unreadable) && { unreadable: unreadable.filter(isUnreadable) }),
  };
}

function isUnreadable(value: unknown): value is UnreadableAgent {
  const { agent, node, problem, cannotRun } = (value ?? {}) as Partial<UnreadableAgent>;
  return [agent, node, problem].every((each) => typeof each === 'string') && typeof cannotRun === 'boolean';
}

function isDescription(value: unknown): value is AgentDescription {
  if (typeof value !== 'object' || value === null) return false;
  const { agent, metadata, reads } = value as Partial<AgentDescription>;
  return (
    typeof agent === 'string' && (metadata === null || typeof metadata === 'string') && isStringArray(reads)
  );
}
