import { codec } from '@holdfast/model';
import type { AgentsReport, AgentsRequest } from '@holdfast/protocol';
import { knownEntries, readPeerMessage } from '../member/peer-json.ts';

const { anything, flag, lenient, list, nullable, optional, string, text } = codec;

const MAX_AGENTS = 1000;
const REQUEST = lenient({ agents: list(text, MAX_AGENTS), describe: optional(flag), check: optional(flag) });
const REPORT = lenient({
  node: text,
  missing: list(text),
  descriptions: optional(list(anything)),
  unreadable: optional(list(anything)),
});
const DESCRIPTION = lenient({ agent: text, metadata: nullable(string(0, Infinity)), reads: list(text) });
const UNREADABLE = lenient({ agent: text, node: text, problem: text, cannotRun: flag });

/** Decodes a peer's request on the agents protocol. @throws HoldfastError FRAME_MALFORMED */
export function decodeAgentsRequest(bytes: Uint8Array): AgentsRequest {
  const {
    agents,
    describe = false,
    check = false,
  } = readPeerMessage(bytes, REQUEST, 'expected a list of agent names');
  return { agents, describe, check };
}

/** Decodes a peer's response. @throws HoldfastError FRAME_MALFORMED */
export function decodeAgentsReport(bytes: Uint8Array): AgentsReport {
  const { node, missing, descriptions, unreadable } = readPeerMessage(bytes, REPORT, 'not an agent report');
  return {
    node,
    missing,
    ...(descriptions && { descriptions: knownEntries(DESCRIPTION, descriptions) }),
    ...(unreadable && { unreadable: knownEntries(UNREADABLE, unreadable) }),
  };
}
