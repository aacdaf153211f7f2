import type { SetupName } from '../table.ts';

/** Names a node by what runs there when the step begins, because the cluster chooses the placement. */
export interface Target {
  readonly service: string;
  /** `at`: a node that runs the service, or its promoted role if it has one. `beside`: another data node. */
  readonly place: 'at' | 'beside';
}

/** The faults that last until the end of a run. README.md describes each. */
export type LastingFault = 'unstartable' | 'broken-agent' | 'cut-off' | 'dead';

/** One fault or event. The cluster is judged after each. README.md describes them. */
export type Step =
  | ({ readonly kind: LastingFault | 'crash' | 'standby' | 'power-loss' } & Target)
  | { readonly kind: 'late-storage' | 'refresh'; readonly service: string }
  /** `needs` names a service with which the new one is colocated, and after which it starts. */
  | { readonly kind: 'add'; readonly needs?: string }
  | { readonly kind: 'online' | 'boot' | 'power-failure' | 'ticket-expiry' | 'ticket-grant' };

/** Everything that determines a run, apart from the simulator's seed. Both a cell and a seed of `stacks` yield one. */
export interface Plan {
  readonly setup: SetupName;
  /** The services in crm syntax. A promotable primitive must be named `db`, and a ticket `main`. */
  readonly statements: string;
  readonly steps: readonly Step[];
}

export const TICKET = 'main';
/** The service that the step `add` configures. */
export const ADDED = 'extra';

/** Returns a service with an agent of its own, so that a broken agent concerns no other. */
export function primitive(id: string, more = ''): string {
  return `primitive ${id} ocf:test:${id} op monitor interval=5s ${more}`.trim();
}

export function colocatedAfter(dependent: string, provider: string): string[] {
  return [
    `colocation ${dependent}-with-${provider} inf: ${dependent} ${provider}`,
    `order ${dependent}-after-${provider} Mandatory: ${provider} ${dependent}`,
  ];
}

export function statementsOfAdded(needs: string | undefined): string {
  return [primitive(ADDED), ...(needs === undefined ? [] : colocatedAfter(ADDED, needs))].join('\n');
}

export function describeStep(step: Step): string {
  return Object.values(step).join(' ');
}

export function describePlan({ setup, statements, steps }: Plan): string {
  return `setup ${setup}\n${statements}\nsteps: ${steps.map(describeStep).join(', ')}`;
}
