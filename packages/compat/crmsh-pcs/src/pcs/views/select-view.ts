import { type PcsArguments, type PcsView, SHOW_COMMANDS, usageError } from '../pcs-arguments.ts';
import { commandsView } from './command-view.ts';
import { configView, nodeStatesView } from './config-view.ts';
import { CONSTRAINT_KINDS, constraintsView, referencesView } from './constraint-view.ts';
import { locationsByNode } from './location-nodes-view.ts';
import {
  aclView,
  alertsView,
  defaultsView,
  groupsView,
  levelLines,
  nodesView,
  tagsView,
  utilizationView,
  verifyLevels,
} from './object-views.ts';
import { propertiesView, type ShownDefaults } from './property-view.ts';
import { resourcesView } from './resource-view.ts';
import type { ViewOptions } from './view-formatting.ts';

const SHOWS_RESOURCES = ['config', 'show'];

/** Returns the formatter for a pcs command that shows configuration, or undefined for other commands. */
export function viewOf({ words, options }: PcsArguments): PcsView | undefined {
  const [level = '', command = '', ...args] = words;
  const shown = viewOptionsOf(options);
  const isShown = SHOW_COMMANDS.includes(command);
  const isWhole = isShown && ['alert', 'acl', 'config'].includes(level);
  refuseMore(isWhole || (level === 'status' && command === 'nodes') ? args : []);
  switch (level) {
    case 'resource':
    case 'stonith':
      if (SHOWS_RESOURCES.includes(command) && options.get('output-format') === 'cmd')
        return (configuration) => commandsView(configuration, args, level);
      return ofResources(level, command, args, shown);
    case 'constraint': {
      const [kind] = CONSTRAINT_KINDS.filter((each) => each === command);
      if (isShown) return (configuration) => constraintsView(configuration, CONSTRAINT_KINDS, shown);
      if (command === 'ref' && args.length > 0) return (configuration) => referencesView(configuration, args);
      const [, by = 'resources', ...resources] = args;
      if (!kind || !SHOW_COMMANDS.includes(args[0] ?? '')) return undefined;
      if (kind === 'location' && by === 'nodes')
        return (configuration) => locationsByNode(configuration, resources, shown);
      if (by !== 'resources') return undefined;
      return (configuration) => constraintsView(configuration, [kind], { ...shown, resources });
    }
    case 'config':
      return isShown ? configView : undefined;
    case 'status':
      return command === 'nodes' ? (_, status) => nodeStatesView(status) : undefined;
    case 'property':
      return isShown
        ? (configuration) => propertiesView(configuration, args, defaultsIn(options))
        : undefined;
    case 'tag':
      return isShown ? (configuration) => tagsView(configuration, args) : undefined;
    case 'alert':
      return isShown ? alertsView : undefined;
    case 'acl':
      return isShown ? aclView : undefined;
    case 'node': {
      const [node, ...pairs] = args;
      if ((command !== 'attribute' && command !== 'utilization') || pairs.length > 0) return undefined;
      return (configuration) => nodesView(configuration, command, { node, name: options.get('name') });
    }
    default:
      return undefined;
  }
}

/** Returns the display options of a command line. */
export function viewOptionsOf(options: PcsArguments['options']): ViewOptions {
  return {
    full: options.has('full'),
    all: options.has('all'),
    noExpireCheck: options.has('no-expire-check'),
  };
}

function defaultsIn(options: PcsArguments['options']): ShownDefaults {
  return options.has('all') ? 'all' : options.has('defaults') ? 'defaults' : undefined;
}

/** Rejects surplus arguments. @throws HoldfastError USAGE */
function refuseMore([surplus]: readonly string[]): void {
  if (surplus !== undefined) throw usageError(`unexpected argument "${surplus}"`);
}

function ofResources(
  level: 'resource' | 'stonith',
  command: string,
  args: readonly string[],
  shown: ViewOptions,
): PcsView | undefined {
  const [first = '', ...rest] = args;
  const isWhole = ['op', 'defaults', 'level', 'group'].includes(command);
  refuseMore(isWhole ? args.filter((each) => !['defaults', 'verify', ...SHOW_COMMANDS].includes(each)) : []);
  switch (command) {
    case 'config':
    case 'show':
      return (configuration) => resourcesView(configuration, args, level);
    case 'defaults':
      return SHOW_COMMANDS.includes(first)
        ? (configuration) => defaultsView(configuration, 'rsc_defaults', shown)
        : undefined;
    case 'op':
      return first === 'defaults' && SHOW_COMMANDS.includes(rest[0] ?? '')
        ? (configuration) => defaultsView(configuration, 'op_defaults', shown)
        : undefined;
    case 'level':
      if (level !== 'stonith') return undefined;
      return first === 'verify' ? verifyLevels : SHOW_COMMANDS.includes(first) ? levelLines : undefined;
    case 'group':
      return level === 'resource' && first === 'list' ? groupsView : undefined;
    case 'utilization':
      return level === 'resource' && rest.length === 0
        ? (configuration) => utilizationView(configuration, first || undefined)
        : undefined;
    default:
      return undefined;
  }
}
