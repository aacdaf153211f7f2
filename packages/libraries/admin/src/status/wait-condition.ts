import type { StatusReport } from '@holdfast/client';
import { noSuchObject } from '@holdfast/formats';
import { assess, isSettled, isUnheard, sentenceOf, whyUnsettled } from '@holdfast/health';
import { HoldfastError, resolveNodeName } from '@holdfast/model';
import { stripSentenceEnd } from './one-line-status.ts';
import {
  explainState,
  isPromoted,
  isRunning,
  isStopped,
  reportsOf,
  requireKnownNode,
} from './resource-state.ts';

/** A condition on the cluster status that a script can wait for. */
export interface WaitCondition {
  /** @throws HoldfastError NO_SUCH_OBJECT if the condition waits for an unknown resource or node to stop */
  readonly isMet: (status: StatusReport) => boolean;
  /** Describes why the condition is not met yet. */
  readonly problem: (status: StatusReport | undefined) => string;
}

const CLUSTER_CONDITIONS: Readonly<Record<string, WaitCondition>> = {
  quorum: {
    isMet: ({ quorate }) => quorate,
    problem: (status) => `no quorum${status ? ` on ${status.answeredBy}` : ''}`,
  },
  idle: {
    isMet: isSettled,
    problem: (status) => (status && whyUnsettled(status)) ?? 'no status was received from a leader',
  },
  well: {
    // A clone counts as running before the transition has started the instance of a node that has just returned.
    isMet: (status) => assess(status).isWell && isSettled(status) && !joiningReplica(status),
    problem: (status) => {
      if (status && assess(status).isWell) return joiningReplica(status) ?? 'a transition is in progress';
      const first = status && assess(status).problems.find(({ level }) => level !== 'note');
      if (first) return stripSentenceEnd(sentenceOf(first));
      return status ? 'not all resources are running yet' : 'no status was received';
    },
  },
};

/** The next step of a script may take away the only copy that works. */
function joiningReplica(status: StatusReport): string | undefined {
  const joining = assess(status).problems.find(({ code }) => code === 'REPLICA_JOINING');
  return joining && stripSentenceEnd(sentenceOf(joining));
}

const SYNONYMS: Readonly<Record<string, string>> = {
  healthy: 'well',
  ok: 'well',
  quorate: 'quorum',
  settled: 'idle',
  started: 'running',
  up: 'running',
  down: 'stopped',
  master: 'promoted',
};

const RESOURCE_STATES: Readonly<Record<string, (status: StatusReport, id: string) => boolean>> = {
  running: isRunning,
  promoted: isPromoted,
};

/**
 * Parses a condition: `quorum`, `idle` or `well`; `RESOURCE=running`, `stopped` or `promoted`; `RESOURCE@NODE`;
 * `NODE=online` or `offline`. @throws HoldfastError USAGE
 */
export function readCondition(text: string): WaitCondition {
  const word = text.trim().toLowerCase();
  const clusterCondition = CLUSTER_CONDITIONS[SYNONYMS[word] ?? word];
  if (clusterCondition) return clusterCondition;
  const [, id = '', mark, wanted = ''] = /^([^=@\s]+)\s*(=|@)\s*(\S+)$/.exec(text.trim()) ?? [];
  if (mark === '@') return placed(id, wanted);
  const state = SYNONYMS[wanted.toLowerCase()] ?? wanted.toLowerCase();
  if (state === 'stopped') return stopped(id);
  const isMet = RESOURCE_STATES[state];
  if (isMet) return { isMet: (status) => isMet(status, id), problem: (status) => problemOf(status, id) };
  if (state === 'online' || state === 'offline') return member(id, state);
  const problem =
    `invalid condition "${text}": expected quorum, idle, well, RESOURCE=running, RESOURCE=stopped, ` +
    'RESOURCE=promoted, RESOURCE@NODE, NODE=online or NODE=offline';
  throw new HoldfastError('USAGE', { problem });
}

/** Waits for a stop. A resource that is deleted meanwhile counts as stopped; one never seen is an error. */
function stopped(id: string): WaitCondition {
  const known = new Set<string>();
  return {
    isMet: (status) => {
      const reports = reportsOf(status, id);
      for (const each of reports) known.add(each.id);
      if (reports.length > 0) return isStopped(status, id);
      // A status from before the last change may not list a newly added resource, so wait for a newer one.
      const isStale = status.transition?.state === 'computing';
      if (!status.quorate || isUnheard(status) || isStale) return false;
      if (known.size > 0) return !status.resources.some((each) => known.has(each.id));
      const names = status.resources.flatMap((each) => [each.id, ...each.parents]);
      throw noSuchObject('resource', id, [...new Set(names)]);
    },
    problem: (status) => problemOf(status, id),
  };
}

function placed(id: string, node: string): WaitCondition {
  return {
    isMet: (status) =>
      isRunning(status, id) &&
      reportsOf(status, id).every(({ nodes }) => nodes.includes(nodeIn(status, node))),
    problem: (status) => problemOf(status, id),
  };
}

function problemOf(status: StatusReport | undefined, id: string): string {
  if (status && reportsOf(status, id).length === 0) return `unknown resource ${id}`;
  return explainState(status, id);
}

function member(name: string, state: 'online' | 'offline'): WaitCondition {
  const stateOf = (status: StatusReport | undefined) =>
    status?.nodes.find((each) => each.name === nodeIn(status, name))?.state;
  return {
    isMet: (status) => {
      // An unknown node may yet join and come online, but a wait for it to go offline is a typing error.
      if (state === 'offline' && status.quorate && !isUnheard(status))
        requireKnownNode(status, nodeIn(status, name));
      const present = stateOf(status);
      return state === 'online' ? present === 'online' : present === 'offline' || present === 'fenced';
    },
    problem: (status) => {
      const present = stateOf(status);
      return present === undefined ? `unknown node ${name}` : `${name} is ${present}`;
    },
  };
}

function nodeIn({ nodes }: StatusReport, written: string): string {
  return (
    resolveNodeName(
      nodes.map(({ name }) => name),
      written,
    ) ?? written
  );
}
