import { VALUE_ARGS, ValueCommand } from '../../command/value-command.ts';

export class ResourceParam extends ValueCommand {
  static override summary = 'Set, show or delete a parameter of a resource.';
  static override examples = [
    '<%= config.bin %> resource param web-ip show ip',
    '<%= config.bin %> resource param web-ip set ip 192.0.2.11',
    '<%= config.bin %> resource param power-n1 set password',
    '<%= config.bin %> resource param power-n1 set password --value-file FILE',
  ];
  static override usage = 'resource param ID set|show|delete NAME [VALUE]';
  static override args = VALUE_ARGS;
  protected override readonly section = 'params';
}
