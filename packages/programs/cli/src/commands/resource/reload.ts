import { reportsOf } from '@holdfast/admin';
import { EXIT, HoldfastError } from '@holdfast/model';
import { Args } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

export class ResourceReload extends HoldfastCommand {
  static override summary = 'Make a service read its own configuration again, wherever it runs.';
  static override description =
    'The instances are reloaded one at a time, and the first failure ends the command. In a group, the members that ' +
    'cannot be reloaded are left out. The command exits with 1 if a reload fails, or if nothing was reloaded.';
  static override examples = ['<%= config.bin %> resource reload web'];
  static override args = { id: Args.string({ description: 'Resource ID', required: true }) };

  override async run(): Promise<{ reloaded: readonly { resource: string; node: string }[] }> {
    const { args, flags } = await this.parse(ResourceReload);
    const client = this.client(flags);
    const reports = reportsOf(await client.status(), args.id);
    if (reports.length === 0) throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'resource', id: args.id });
    const reloaded: { resource: string; node: string }[] = [];
    const fail = (message: string) => {
      this.logToStderr(message);
      process.exitCode = EXIT.error;
      return { reloaded };
    };
    let refusal = 'it is not known to be running';
    for (const instance of reports.flatMap(({ id, nodes }) =>
      nodes.map((node) => ({ resource: id, node })),
    )) {
      const { state, problem = '' } = await client.reload(instance);
      if (state === 'failed')
        return fail(`${instance.resource} was not reloaded on ${instance.node}: ${problem}`);
      if (state === 'unsupported') refusal = problem;
      else {
        reloaded.push(instance);
        this.printLines(`${instance.resource} is reloaded on ${instance.node}`);
      }
    }
    return reloaded.length > 0 ? { reloaded } : fail(`${args.id} was not reloaded: ${refusal}`);
  }
}
