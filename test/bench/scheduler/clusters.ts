/** The states in which each size is measured. */
export const STATES = ['first-start', 'node-failed'] as const;

export interface Size {
  readonly nodes: number;
  readonly resources: number;
}

export const SIZES: readonly Size[] = [
  { nodes: 5, resources: 100 },
  { nodes: 16, resources: 200 },
  { nodes: 16, resources: 1000 },
  { nodes: 32, resources: 1000 },
  { nodes: 32, resources: 3000 },
  { nodes: 100, resources: 2000 },
];
