import type { HelpEntry } from './statement-help.ts';

export interface LevelHelp {
  readonly summary: string;
  /** The commands that have no `holdfast` command with the same syntax. The others share its help. */
  readonly commands: Readonly<Record<string, HelpEntry>>;
}

/** The levels of the shell. */
export const LEVEL_HELP: Readonly<Record<string, LevelHelp>> = {
  configure: {
    summary: 'Change the configuration. Changes are pending until commit.',
    commands: {
      show: {
        summary: 'Show the configuration with the pending changes.',
        syntax: 'show [xml] [changed|ID|type:TYPE|tag:TAG|related:ID]...',
        example: 'show type:location',
      },
      edit: {
        summary: 'Edit objects in the editor.',
        syntax: 'edit [xml] [ID|type:TYPE]...',
        example: 'edit web',
      },
      set: {
        summary: 'Change one existing value.',
        syntax: 'set ID.NAME VALUE',
        example: 'set web-ip.ip 192.0.2.11',
      },
      delete: { summary: 'Delete objects.', syntax: 'delete ID...', example: 'delete web-prefers-n2' },
      rename: {
        summary: 'Rename an object and the references to it.',
        syntax: 'rename ID NEW',
        example: 'rename web shop',
      },
      modgroup: {
        summary: 'Change the members of a group.',
        syntax: 'modgroup GROUP add|remove MEMBER [before|after MEMBER]',
        example: 'modgroup web add disk before web-server',
      },
      filter: {
        summary: 'Replace objects with what a program makes of their text.',
        syntax: 'filter PROGRAM [ID]...',
        example: 'filter "sed s/10s/20s/" web-ip',
      },
      'default-timeouts': {
        summary: 'Set the timeouts that the agent recommends.',
        syntax: 'default-timeouts PRIMITIVE...',
        example: 'default-timeouts web-ip',
      },
      erase: {
        summary: 'Delete all objects except the nodes, or only the nodes.',
        syntax: 'erase [nodes]',
        example: 'erase',
      },
      load: {
        summary: 'Add the objects of a file, or replace all objects.',
        syntax: 'load update|replace FILE [--old-secrets]',
        example: 'load update web.crm',
      },
      save: {
        summary: 'Write the configuration with the pending changes to a file.',
        syntax: 'save [xml] [ID]... FILE',
        example: 'save draft.crm',
      },
      diff: { summary: 'Show the pending changes.', syntax: 'diff', example: 'diff' },
      verify: {
        summary: 'Check the configuration with the pending changes.',
        syntax: 'verify',
        example: 'verify',
      },
      simulate: {
        summary: 'Show what the changes would do to the running cluster.',
        syntax: 'simulate [scores] [utilization]',
        example: 'simulate scores',
      },
      commit: {
        summary: 'Apply the pending changes as one transaction.',
        syntax: 'commit [force]',
        example: 'commit',
      },
      refresh: { summary: 'Discard the pending changes.', syntax: 'refresh', example: 'refresh' },
      'get-property': {
        summary: 'Show cluster options.',
        syntax: 'get-property [--true] NAME...',
        example: 'get-property no-quorum-policy',
      },
      schema: { summary: 'Show the schema of the CIB.', syntax: 'schema', example: 'schema' },
    },
  },
  resource: {
    summary: 'Start, stop, move and clean up resources.',
    commands: {
      move: {
        summary: 'Move a resource to another node.',
        syntax: 'move RESOURCE [NODE] [LIFETIME] [force]',
        example: 'move web n2 PT2H',
      },
      ban: {
        summary: 'Keep a resource off a node.',
        syntax: 'ban RESOURCE [NODE] [LIFETIME] [force]',
        example: 'ban web n1',
      },
      locate: {
        summary: 'Show where a resource is running.',
        syntax: 'locate RESOURCE',
        example: 'locate web',
      },
      constraints: {
        summary: 'Show the constraints that place a resource.',
        syntax: 'constraints RESOURCE',
        example: 'constraints web',
      },
      scores: { summary: 'Show the placement scores.', syntax: 'scores', example: 'scores' },
    },
  },
  node: {
    summary: 'Manage standby, maintenance, fencing and attributes of nodes.',
    commands: {
      ready: { summary: 'Take a node out of maintenance mode.', syntax: 'ready [NODE]', example: 'ready n2' },
      server: { summary: 'Show the host names of nodes.', syntax: 'server [NODE]...', example: 'server' },
    },
  },
  cluster: {
    summary: 'Create, check and stop the cluster.',
    commands: {
      wait_for_startup: {
        summary: 'Wait until the cluster has quorum.',
        syntax: 'wait_for_startup',
        example: 'wait_for_startup',
      },
    },
  },
  ra: {
    summary: 'List and describe resource agents.',
    commands: {
      classes: {
        summary: 'List the classes of agents, and the OCF providers.',
        syntax: 'classes',
        example: 'classes',
      },
      list: {
        summary: 'List the agents of a class.',
        syntax: 'list CLASS [PROVIDER]',
        example: 'list ocf heartbeat',
      },
      providers: {
        summary: 'List the providers of an agent.',
        syntax: 'providers TYPE',
        example: 'providers Dummy',
      },
      info: {
        summary: 'Show the parameters and timeouts of an agent.',
        syntax: 'info AGENT',
        example: 'info ocf:holdfast:vip',
      },
    },
  },
  cib: {
    summary: 'Manage shadow CIBs, which are drafts of the configuration.',
    commands: {
      'new': {
        summary: 'Copy the configuration to a shadow CIB, and use that.',
        syntax: 'new NAME [empty] [force]',
        example: 'new sandbox',
      },
      use: {
        summary: 'Work on a shadow CIB, or on the cluster again.',
        syntax: 'use NAME|live',
        example: 'use live',
      },
      import: {
        summary: 'Make a shadow CIB from a file, and use it.',
        syntax: 'import FILE [NAME]',
        example: 'import cib.xml old',
      },
      list: { summary: 'List the shadow CIBs.', syntax: 'list', example: 'list' },
      diff: {
        summary: 'Compare a shadow CIB with the cluster.',
        syntax: 'diff [NAME]',
        example: 'diff sandbox',
      },
      commit: {
        summary: 'Replace the configuration of the cluster with a shadow CIB.',
        syntax: 'commit [NAME]',
        example: 'commit sandbox',
      },
      reset: {
        summary: 'Overwrite a shadow CIB with the configuration of the cluster.',
        syntax: 'reset NAME',
        example: 'reset sandbox',
      },
      delete: { summary: 'Delete a shadow CIB.', syntax: 'delete NAME', example: 'delete sandbox' },
    },
  },
  cibstatus: {
    summary: 'Assume events for a simulation. The cluster is not affected.',
    commands: {
      node: {
        summary: 'Assume a state of a node.',
        syntax: 'node NODE online|offline|unclean',
        example: 'node n1 unclean',
      },
      op: {
        summary: 'Assume the result of an operation.',
        syntax: 'op OPERATION RESOURCE CODE [STATUS] NODE',
        example: 'op monitor web-ip not_running n1',
      },
      quorum: {
        summary: 'Assume that the cluster has or lacks quorum.',
        syntax: 'quorum true|false',
        example: 'quorum false',
      },
      ticket: {
        summary: 'Assume a change of a ticket.',
        syntax: 'ticket TICKET grant|revoke|activate|standby',
        example: 'ticket site revoke',
      },
      simulate: {
        summary: 'Show what the changes would do to the running cluster.',
        syntax: 'simulate [scores] [utilization]',
        example: 'simulate scores',
      },
      show: { summary: 'Show the assumed events.', syntax: 'show changed', example: 'show changed' },
      load: { summary: 'Forget the assumed events.', syntax: 'load live', example: 'load live' },
      origin: { summary: 'Show where the status comes from.', syntax: 'origin', example: 'origin' },
    },
  },
  history: {
    summary: 'Show past events and transitions.',
    commands: {
      limit: {
        summary: 'Set the time range for this session.',
        syntax: 'limit [FROM [TO]]',
        example: 'limit 2h',
      },
      events: { summary: 'Show every entry.', syntax: 'events', example: 'events' },
      resource: {
        summary: 'Show the entries that involve resources.',
        syntax: 'resource RESOURCE...',
        example: 'resource web',
      },
      node: { summary: 'Show the entries that involve nodes.', syntax: 'node NODE...', example: 'node n1' },
    },
  },
  site: { summary: 'Manage the tickets of this site.', commands: {} },
  corosync: { summary: 'Show the membership.', commands: {} },
  assist: {
    summary: 'Generate statements, inside the configure level.',
    commands: {
      template: {
        summary: 'Move the shared settings of primitives to a template.',
        syntax: 'template PRIMITIVE...',
        example: 'template vm-mail vm-wiki',
      },
      'weak-bond': {
        summary: 'Keep resources together without a dependency.',
        syntax: 'weak-bond RESOURCE RESOURCE...',
        example: 'weak-bond web reports',
      },
    },
  },
  options: {
    summary: 'Set preferences for this session.',
    commands: {
      show: { summary: 'Show the preferences.', syntax: 'show [NAME]', example: 'show editor' },
      set: {
        summary: 'Set editor, sort-elements or manage-children.',
        syntax: 'set NAME VALUE',
        example: 'set editor nano',
      },
      reset: { summary: 'Restore the default preferences.', syntax: 'reset', example: 'reset' },
    },
  },
};
