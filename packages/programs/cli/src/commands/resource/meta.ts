import { VALUE_ARGS, ValueCommand } from '../../command/value-command.ts';

export class ResourceMeta extends ValueCommand {
  static override summary = 'Set, show or delete a meta attribute of a resource.';
  static override examples = [
    '<%= config.bin %> resource meta web set migration-threshold 3',
    '<%= config.bin %> resource meta web delete migration-threshold',
  ];
  static override usage = 'resource meta ID set|show|delete NAME [VALUE]';
  static override args = VALUE_ARGS;
  protected override readonly section = 'meta';
}
