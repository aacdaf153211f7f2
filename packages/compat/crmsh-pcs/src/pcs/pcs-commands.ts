import type { PCS_LEVELS } from './pcs-arguments.ts';

const MOVES = ['create', 'update', 'delete', 'remove'] as const;
const SWITCHES = ['enable', 'disable', 'manage', 'unmanage'] as const;

/** The supported subcommands of each pcs command, for shell completion. */
export const PCS_COMMANDS: Readonly<Record<string, readonly string[]>> = {
  status: ['resources', 'nodes', 'cluster', 'quorum', 'wait'],
  resource: [
    ...MOVES,
    ...SWITCHES,
    ...[
      'status',
      'config',
      'list',
      'describe',
      'group',
      'ungroup',
      'bundle',
      'clone',
      'promotable',
      'unclone',
    ],
    ...['op', 'defaults', 'meta', 'utilization', 'move', 'move-with-constraint', 'ban', 'clear', 'failcount'],
    ...['restart', 'cleanup', 'refresh'],
    ...['debug-start', 'debug-stop', 'debug-promote', 'debug-demote', 'debug-monitor'],
  ],
  stonith: [
    ...MOVES,
    ...SWITCHES,
    ...['status', 'config', 'list', 'describe', 'fence', 'level', 'history', 'cleanup', 'refresh'],
  ],
  constraint: ['location', 'order', 'colocation', 'ticket', 'rule', 'ref', 'config', 'delete', 'remove'],
  property: ['set', 'unset', 'config'],
  node: ['standby', 'unstandby', 'maintenance', 'unmaintenance', 'attribute', 'utilization'],
  cluster: ['cib', 'cib-push', 'config', 'status', 'verify', 'start', 'stop', 'report', 'node'],
  quorum: ['status'],
  config: ['show', 'checkpoint'],
  tag: ['create', 'update', 'delete', 'remove', 'config'],
  alert: ['create', 'update', 'delete', 'remove', 'recipient', 'config'],
  acl: ['role', 'user', 'group', 'permission', 'enable', 'disable', 'config'],
  cib: ['element'],
} satisfies Record<(typeof PCS_LEVELS)[number], readonly string[]>;
