import type { CheckInput, Finding } from './finding.ts';

const KINDS = {
  unavailable: {
    level: 'problem',
    verb: 'lacks',
    action:
      'provide the secret on that node; if a resource has failed for lack of it, run holdfast resource cleanup',
  },
  exposed: { level: 'advice', verb: 'exposes', action: 'make the file private (chmod 600)' },
  padded: {
    level: 'advice',
    verb: 'may misread',
    action: 'remove the white space, unless it is a part of the secret',
  },
} as const;

/** Names each node that lacks a secret that the configuration refers to, exposes it, or may misread it. */
export function checkSecrets({ status, machines: { machines, unheard } }: CheckInput): Finding[] {
  const subject = 'secrets';
  if (!machines.some(({ secrets }) => secrets !== undefined && secrets.references > 0)) return [];
  const witnesses = new Set(status.nodes.flatMap(({ name, witness }) => (witness ? name : [])));
  const findings = machines.flatMap(({ node, secrets }) =>
    (secrets?.findings ?? [])
      // A witness runs no resources, but it may fence a node or send an alert.
      .filter(({ kind, isOfResource }) => kind === 'exposed' || !isOfResource || !witnesses.has(node))
      .map(({ owner, parameter, kind, text }): Finding => {
        const { level, verb, action } = KINDS[kind];
        return {
          level,
          subject,
          text: `${node} ${verb} the secret for ${parameter} of ${owner}: ${text}`,
          action,
        };
      }),
  );
  const unknown = [...unheard, ...machines.flatMap(({ node, secrets }) => (secrets ? [] : node))];
  if (unknown.length > 0)
    return [...findings, { level: 'advice', subject, text: `not checked on ${unknown.join(', ')}` }];
  return findings.length > 0
    ? findings
    : [{ level: 'good', subject, text: 'available on all nodes that need them' }];
}
