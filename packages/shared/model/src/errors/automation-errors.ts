import { type CatalogueEntry, EXIT } from './catalogue-entry.ts';

/** The errors with which drains, deletion protection, tickets and waits back off. They are part of `CATALOGUE`. */
export const AUTOMATION_ERRORS = {
  DRAIN_FAILED: {
    what: 'the drain of {node} failed: {problem}',
    why: 'no node is drained until the failure is cleared',
    action: 'check holdfast status and repair the node, then run: holdfast node drain --clear',
    exitCode: EXIT.error,
  },
  DRAIN_REFUSED: {
    what: 'cannot drain {node}: {problem}',
    why: 'the command was not run',
    action: '',
    exitCode: EXIT.unavailable,
  },
  DRAIN_ACTIVE: {
    what: '{node} is in a drain: {problem}',
    why: '',
    action: '',
    exitCode: EXIT.unavailable,
  },
  CONFIG_PROTECTED: {
    what: 'deletion-protection is on, and the change would delete {problem}',
    why: 'nothing was applied',
    action: 'if that is intended, confirm it with --yes (crm and pcs: --force; API: "allowDeletion")',
    exitCode: EXIT.unsafe,
  },
  TICKET_FAILED: {
    what: '{problem}',
    why: 'the ticket command failed, or left a ticket that constraints use unreleased',
    action: '',
    exitCode: EXIT.error,
  },
  WAIT_FAILED: {
    what: '{operation} failed: {problem}',
    why: 'the cluster cannot carry out the request',
    action: '',
    exitCode: EXIT.error,
  },
} as const satisfies Record<string, CatalogueEntry>;
