import { VALUE_ARGS, ValueCommand } from '../../command/value-command.ts';

export class ResourceUtilization extends ValueCommand {
  static override summary = 'Set, show or delete a utilization attribute of a resource.';
  static override examples = ['<%= config.bin %> resource utilization db set memory 8192'];
  static override usage = 'resource utilization ID set|show|delete NAME [VALUE]';
  static override args = VALUE_ARGS;
  protected override readonly section = 'utilization';
}
