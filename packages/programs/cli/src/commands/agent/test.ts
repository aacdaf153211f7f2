import { programOf } from '@holdfast/crmsh-pcs';
import { EXIT, HoldfastError, mentionsSecretReference } from '@holdfast/model';
import { Args, Flags } from '@oclif/core';
import { AgentProgram } from '../../agents/agent-program.ts';
import { OcfTester, type RuleResult } from '../../agents/ocf-tester.ts';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

export class AgentTest extends HoldfastCommand {
  static override summary = 'Test a resource agent on this host for OCF compliance.';
  static override description =
    'The test starts and stops the real resource with the given parameters, and refuses to run if the resource is ' +
    'already running on this host. The agent can be written in any language. No cluster is required, and no cluster ' +
    'is notified.';
  static override examples = [
    '<%= config.bin %> agent test dist/counter path=/tmp/counter',
    '<%= config.bin %> agent test /usr/lib/ocf/resource.d/heartbeat/Dummy',
  ];
  static override strict = false;
  static override args = {
    file: Args.string({ description: 'Path of the agent executable', required: true }),
    parameters: Args.string({ description: 'Resource parameters, each as NAME=VALUE' }),
  };
  static override flags = {
    quiet: Flags.boolean({ char: 'q', description: 'Print only failed checks', default: false }),
  };

  override async run(): Promise<{ file: string; results: readonly RuleResult[] }> {
    const { args, argv, flags } = await this.parse(AgentTest);
    const agent = new AgentProgram({
      file: /^ocf:[^:/]+:[^:/]+$/.test(args.file) ? programOf(args.file) : args.file,
      parameters: readParameters((argv as string[]).slice(1)),
    });
    const results: RuleResult[] = [];
    const onResult = (result: RuleResult) => {
      results.push(result);
      if (result.problem !== undefined) this.printLines(`FAILED  ${result.rule}: ${result.problem}`);
      else if (!flags.quiet) this.printLines(`ok      ${result.rule}`);
    };
    const rules = new OcfTester(agent, onResult);
    const interrupt = () => rules.interrupt();
    process.once('SIGINT', interrupt);
    try {
      await rules.check();
    } finally {
      process.off('SIGINT', interrupt);
      agent.close();
    }
    const broken = results.filter(({ problem }) => problem !== undefined).length;
    if (broken > 0) process.exitCode = EXIT.error;
    if (broken > 0 || !flags.quiet)
      this.printLines('', `${results.length - broken} passed, ${broken} failed`);
    return { file: agent.file, results };
  }
}

function readParameters(words: readonly string[]): Record<string, string> {
  const pairs = words.map((word) => {
    const at = word.indexOf('=');
    if (at < 1)
      throw new HoldfastError('USAGE', { problem: `invalid parameter "${word}": expected NAME=VALUE` });
    if (mentionsSecretReference(word)) {
      const problem = `${word.slice(0, at)}: only the daemon resolves references to secrets; give the value itself`;
      throw new HoldfastError('USAGE', { problem });
    }
    return [word.slice(0, at), word.slice(at + 1)];
  });
  return Object.fromEntries(pairs);
}
