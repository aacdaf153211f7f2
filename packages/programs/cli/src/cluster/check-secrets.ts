import { type CheckInput, type Finding, finding, good } from './finding.ts';

const KINDS = {
  unavailable: { code: 'SECRET_MISSING', verb: 'lacks' },
  exposed: { code: 'SECRET_EXPOSED', verb: 'exposes' },
  padded: { code: 'SECRET_PADDED', verb: 'may misread' },
} as const;

/** Names each node that lacks a secret that the configuration refers to, exposes it, or may misread it. */
export function checkSecrets({ status, machines: { machines, unheard } }: CheckInput): Finding[] {
  if (!machines.some(({ secrets }) => secrets !== undefined && secrets.references > 0)) return [];
  const witnesses = new Set(status.nodes.flatMap(({ name, witness }) => (witness ? name : [])));
  const findings = machines.flatMap(({ node, secrets }) =>
    (secrets?.findings ?? [])
      // A witness runs no resources, but it may fence a node or send an alert.
      .filter(({ kind, isOfResource }) => kind === 'exposed' || !isOfResource || !witnesses.has(node))
      .map(({ owner, parameter, kind, text }): Finding => {
        const { code, verb } = KINDS[kind];
        return finding(code, `${node} ${verb} the secret for ${parameter} of ${owner}: ${text}`);
      }),
  );
  const unknown = [...unheard, ...machines.flatMap(({ node, secrets }) => (secrets ? [] : node))];
  if (unknown.length > 0)
    return [...findings, finding('SECRETS_UNCHECKED', `not checked on ${unknown.join(', ')}`, null)];
  return findings.length > 0 ? findings : [good('secrets', 'available on all nodes that need them')];
}
